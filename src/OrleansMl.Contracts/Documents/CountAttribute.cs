namespace OrleansMl.Contracts.Documents;

/// <summary>Limits the number of entries in a list or map.</summary>
/// <param name="least">The minimum number of entries.</param>
/// <param name="most">The maximum number of entries.</param>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class CountAttribute(int least, int most) : Attribute
{
    /// <summary>The minimum number of entries.</summary>
    public int Least => least;

    /// <summary>The maximum number of entries.</summary>
    public int Most => most;

    /// <summary>A description of a map's keys, such as <c>label names</c>.</summary>
    public string Keys { get; init; } = "names";

    /// <summary>For a map whose values are lists, the maximum number of entries in each list.</summary>
    public int MostEach { get; init; }
}
