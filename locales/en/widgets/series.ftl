### Table cells below the charts of a session.

## The outcome of a write.

series-write-acknowledged = acknowledged
series-write-failed = failed
series-write-unknown = unknown

## Leaders.

# In the column “to”: the node still leads.
series-reign-open = now
