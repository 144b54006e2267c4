namespace OrleansMl.Contracts.History;

/// <summary>The kind of event that a <see cref="HistoryMark"/> records.</summary>
public enum HistoryMarkKind
{
    /// <summary>A version was registered.</summary>
    Version = 0,

    /// <summary>An alias was set, moved or removed.</summary>
    Alias = 1,

    /// <summary>An alert was raised.</summary>
    Alert = 2,

    /// <summary>An alert was cleared.</summary>
    AlertCleared = 3,
}
