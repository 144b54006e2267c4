namespace OrleansMl.Core.Events;

/// <summary>Identifies a consumer group.</summary>
public readonly record struct GroupId(string Topic, string Name)
{
    /// <inheritdoc/>
    public override string ToString() => $"{Topic}/{Name}";
}
