namespace OrleansMl.Core.Datasets.Calendars;

/// <summary>The columns that replace the unpivoted ones.</summary>
public static class UnpivotedColumns
{
    public const string Series = "series";
    public const string Value = "value";
}
