namespace OrleansMl.Contracts.Datasets;

/// <summary>The ways in which rows can violate a dataset's expectations.</summary>
[GenerateSerializer]
[Alias("oml.AnomalyKind")]
public enum AnomalyKind
{
    /// <summary>An expected column is missing.</summary>
    MissingColumn = 0,

    /// <summary>The data has a column that was not expected.</summary>
    NewColumn = 1,

    /// <summary>A column's type has changed.</summary>
    Kind = 2,

    /// <summary>A column has more missing values than expected.</summary>
    MissingValues = 3,

    /// <summary>A column contains previously unseen values.</summary>
    UnknownValues = 4,

    /// <summary>Values are outside a column's expected range.</summary>
    Range = 5,

    /// <summary>A column that is expected to be unique contains duplicates.</summary>
    Repeated = 6,

    /// <summary>Rows violate a condition.</summary>
    Condition = 7,

    /// <summary>A column's distribution has shifted.</summary>
    Distribution = 8,

    /// <summary>Columns that used to be correlated have lost their correlation.</summary>
    Relation = 9,

    /// <summary>The data contains duplicate rows.</summary>
    RepeatedRows = 10,

    /// <summary>There are fewer rows than the required minimum.</summary>
    FewRows = 11,
}
