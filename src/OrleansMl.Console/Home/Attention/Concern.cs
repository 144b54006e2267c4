namespace OrleansMl.Console.Home.Attention;

/// <summary>Something that needs attention.</summary>
/// <param name="Kind">Its color: <c>bad</c>, <c>warn</c>, or <c>busy</c> for a decision that is due.</param>
/// <param name="Label">A word for the problem, such as "Failed".</param>
/// <param name="Text">The problem in one sentence.</param>
/// <param name="Href">The page that has the details.</param>
public sealed record Concern(string Kind, string Label, string Text, string Href)
{
    private const int MaxDetailLength = 300;

    /// <summary>An error message or a reason; long ones are truncated.</summary>
    public string? Detail
    {
        get;
        init =>
            field = value is { Length: > MaxDetailLength } ? $"{value[..MaxDetailLength]}…" : value;
    }

    /// <summary>When the problem began; null if that is not known.</summary>
    public DateTimeOffset? At { get; init; }

    /// <summary>The name of the resource or task, which decides the owning project; null if the problem is not a project's.</summary>
    public string? Resource { get; init; }

    /// <summary>The model that a viewer's key must permit; null if a viewer of <see cref="Resource"/> needs access to all models.</summary>
    public string? Model { get; init; }

    /// <summary>The address of the log of what failed.</summary>
    public string? LogHref { get; init; }

    /// <summary>What a retry would resume; null if it cannot be retried.</summary>
    public RetryTarget? Retry { get; init; }
}
