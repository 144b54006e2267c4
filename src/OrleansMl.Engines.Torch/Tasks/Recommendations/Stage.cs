namespace OrleansMl.Engines.Torch.Tasks.Recommendations;

/// <summary>When an event is first counted. Each fit counts the stages up to one of them.</summary>
internal enum Stage : byte
{
    /// <summary>The version that an update starts from has counted it.</summary>
    Counted,
    Training,
    Validation,
    Test,
}
