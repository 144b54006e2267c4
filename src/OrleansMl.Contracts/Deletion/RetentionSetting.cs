namespace OrleansMl.Contracts.Deletion;

/// <summary>A retention policy or a pin.</summary>
public sealed record RetentionSetting
{
    /// <summary>The resource that it applies to.</summary>
    public required ResourceRef Resource { get; init; }

    /// <summary>The policy; null for a pin.</summary>
    public RetentionPolicy? Policy { get; init; }

    /// <summary>Who set it.</summary>
    public string SetBy { get; init; } = "";

    /// <summary>When it was set.</summary>
    public DateTimeOffset SetAt { get; init; }
}
