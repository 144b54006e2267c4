namespace OrleansMl.Contracts.Effects;

/// <summary>The result of a dry run.</summary>
public sealed record ChangePreview
{
    /// <summary>How the change would affect each dependent.</summary>
    public required IReadOnlyList<ChangeEffect> Effects { get; init; }

    /// <summary>The other notes and warnings that the change would report.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];
}
