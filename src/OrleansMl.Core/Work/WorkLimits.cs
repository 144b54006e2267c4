namespace OrleansMl.Core.Work;

/// <summary>A task's retry limits.</summary>
/// <param name="MaxAttempts">The number of failed attempts after which the task fails; at least 1. Lost attempts do not count.</param>
/// <param name="MaxLostAttempts">A high but finite limit on attempts lost to silo shutdowns or crashes.</param>
/// <param name="AttemptsKept">The number of recent attempts whose records are kept.</param>
public sealed record WorkLimits(
    int MaxAttempts,
    int MaxLostAttempts = 1_000,
    int AttemptsKept = 50
);
