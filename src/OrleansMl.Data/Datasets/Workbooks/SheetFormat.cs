namespace OrleansMl.Data.Datasets.Workbooks;

/// <summary>How a cell's format displays its number.</summary>
internal enum SheetFormat
{
    Number,

    /// <summary>A date with an optional time.</summary>
    Date,

    /// <summary>A time of the day.</summary>
    Time,

    /// <summary>An elapsed time, which may exceed a day.</summary>
    Duration,
}
