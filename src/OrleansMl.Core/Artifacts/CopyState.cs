namespace OrleansMl.Core.Artifacts;

/// <summary>The state of one copy of a stored file.</summary>
public enum CopyState
{
    Missing,
    Damaged,
    Intact,
}
