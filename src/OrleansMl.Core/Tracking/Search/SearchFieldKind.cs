namespace OrleansMl.Core.Tracking.Search;

/// <summary>What the name in a filter or sort key refers to.</summary>
public enum SearchFieldKind
{
    /// <summary>A fixed attribute, such as <c>status</c>.</summary>
    Attribute,

    /// <summary>The latest value of a metric.</summary>
    Metric,

    /// <summary>A parameter.</summary>
    Param,

    /// <summary>A tag.</summary>
    Tag,

    /// <summary>The <c>name</c>, <c>digest</c> or <c>context</c> of any dataset that a run used.</summary>
    Dataset,
}
