namespace OrleansMl.Code.Running;

/// <summary>How the workers on one silo ended.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.CodeExit")]
internal sealed record CodeExit
{
    private const int SignalBase = 128;
    private const int LastSignal = 64;

    /// <summary>The exit code of the first worker that failed, or 0; null if the cluster stopped the workers.</summary>
    [Id(0)]
    public int? ExitCode { get; init; }

    /// <summary>The rank of that worker.</summary>
    [Id(1)]
    public int Rank { get; init; }

    /// <summary>Why the cluster ended the code or could not start it, such as an exceeded limit.</summary>
    [Id(2)]
    public string? Problem { get; init; }

    /// <summary>Why the workers were lost through no fault of the code.</summary>
    [Id(3)]
    public string? Loss { get; init; }

    /// <summary>Whether the container engine or the restricted network failed, which is no fault of the code.</summary>
    [Id(4)]
    public bool IsLauncherFailure { get; init; }

    /// <summary>The signal that killed the worker, if any.</summary>
    public int? Signal =>
        ExitCode is > SignalBase and <= SignalBase + LastSignal ? ExitCode - SignalBase : null;

    public bool IsSuccess => ExitCode == 0 && Problem is null && Loss is null;

    /// <summary>Selects the exit that explains the others: when one worker is lost or killed, its peers fail with errors of their own.</summary>
    public static CodeExit FindCause(IEnumerable<CodeExit> exits) =>
        exits.MinBy(exit =>
            exit switch
            {
                { Loss: not null } or { IsLauncherFailure: true } => 0,
                { Problem: not null } => 1,
                { Signal: not null } => 2,
                { ExitCode: > 0 } => 3,
                { ExitCode: null } => 4,
                _ => 5,
            }
        )!;
}
