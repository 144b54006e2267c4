namespace OrleansMl.Core.Incidents;

/// <summary>What is wrong with a column. Alerts carry the names in snake case, so they must not change.</summary>
public enum IncidentCause
{
    /// <summary>More values are missing than in any block of the history.</summary>
    MissingValues,

    /// <summary>One value far outside the history repeats, such as -9999.</summary>
    Placeholder,

    /// <summary>A column that varies in every block of the history has one value, or only a few.</summary>
    Stuck,

    /// <summary>Zero has become much more frequent.</summary>
    Zeros,

    /// <summary>All values, or some, are in another unit.</summary>
    UnitChange,

    /// <summary>Known categories have been replaced by unknown ones.</summary>
    RenamedCategories,

    /// <summary>Unknown categories have suddenly become frequent.</summary>
    NewCategories,

    /// <summary>Two columns have each other's values.</summary>
    Swapped,

    /// <summary>An hour, weekday or month is shifted by a constant.</summary>
    Shifted,

    /// <summary>The two values of a flag have changed places.</summary>
    Inverted,

    /// <summary>The values no longer fit the rest of their rows.</summary>
    LostRelation,

    /// <summary>The values have moved further than they ever did between neighboring blocks.</summary>
    Jump,
}
