### Words that all parts of the page share.

## Lists: “n1, n2 and n3”.

list-comma = { $first }, { $next }
list-and = { $first } and { $last }

# A small number inside a sentence: “Writes need three nodes.”
number-spelled =
    { $number ->
        [0] zero
        [1] one
        [2] two
        [3] three
        [4] four
        [5] five
        [6] six
        [7] seven
       *[other] { $number }
    }
