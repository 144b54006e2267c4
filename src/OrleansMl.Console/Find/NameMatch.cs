namespace OrleansMl.Console.Find;

/// <summary>A resource or page that a search by name can return.</summary>
/// <param name="Kind">What it is, such as <c>dataset</c>.</param>
/// <param name="Href">Its page, relative to the pages' base.</param>
internal sealed record NameMatch(string Kind, string Name, string Href)
{
    /// <summary>Distinguishes matches of the same name, such as a run's ID.</summary>
    public string Detail { get; init; } = "";

    /// <summary>When it was created; null if that is not known.</summary>
    public DateTimeOffset? CreatedAt { get; init; }
}
