### The widget that shows five people as a table and as documents.

## The form that adds a fact about a person.

people-person = Who
people-field = What
people-value = Value
people-add = Add this fact
people-field-missing = A fact needs a name.

## The table and the documents.

people-as-table = As a table
people-as-documents = As documents
people-table = Five people in a table
# A cell's name for screen readers: “age of /people/lily”.
people-cell = { $column } of { $key }
people-empty-cells =
    { $empty ->
        [one] { $empty } of { $cells } cells is empty. No document has an empty field.
       *[other] { $empty } of { $cells } cells are empty. No document has an empty field.
    }
people-invalid-json = This isn’t valid JSON, or it has nested parts. etcd would store it anyway, but the table can’t show it.

## The effect of an edit. $name is a person's name.

people-unchanged = Nothing has changed.
people-changed = Only the row and the document for { $name } changed.
people-table-grew =
    { $columns ->
        [one]
            { $cells ->
                [one] The table grew by { $columns } column and { $cells } empty cell. Only the document for { $name } changed.
               *[other] The table grew by { $columns } column and { $cells } empty cells. Only the document for { $name } changed.
            }
       *[other]
            { $cells ->
                [one] The table grew by { $columns } columns and { $cells } empty cell. Only the document for { $name } changed.
               *[other] The table grew by { $columns } columns and { $cells } empty cells. Only the document for { $name } changed.
            }
    }

## The commands and buttons below.

people-commands = The commands that store these documents
people-commands-label = Lines for etcdctl
people-copy = Copy the lines
people-store = Store all five in the cluster
people-reset = Start over
