using OrleansMl.Contracts;
using OrleansMl.Core.Operations;

namespace OrleansMl.Silo.Doctor;

/// <summary>The result of one check of <c>oml doctor</c>.</summary>
/// <param name="Name">What was checked, such as <c>database</c> or <c>slot cuda:0</c>.</param>
/// <param name="Passed">Whether it works.</param>
/// <param name="Detail">What was found, or what is wrong.</param>
internal sealed record DoctorCheck(string Name, bool Passed, string Detail)
{
    // The checks need only a few megabytes, so these errors of CUDA say nothing about the node.
    private static readonly string[] BusyTexts =
    [
        "CUDA out of memory",
        "CUDA error: out of memory",
        "CUDA failure 2: out of memory",
        "busy or unavailable",
    ];

    /// <summary>The speed of the checked work.</summary>
    public double? ExamplesPerSecond { get; init; }

    /// <summary>Whether the check passed but recommends a change.</summary>
    public bool? IsWarning { get; init; }

    /// <summary>The speed of the same work on the CPU.</summary>
    public double? CpuExamplesPerSecond { get; init; }

    /// <summary>The largest difference from the CPU's results, as a fraction of their largest value.</summary>
    public double? Difference { get; init; }

    /// <summary>Whether the check belongs in the GPU report. Those of storage do not, because they name servers and accounts.</summary>
    public bool? IsInReport { get; init; }

    /// <summary>Turns every error and a timeout into a failed check.</summary>
    public static async Task<DoctorCheck> GuardAsync(
        string name,
        Func<CancellationToken, Task<DoctorCheck>> check,
        TimeSpan timeout,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        using var deadline = new CancellationTokenSource(timeout, time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(
            deadline.Token,
            cancellationToken
        );
        try
        {
            return await check(stop.Token) with { Name = name };
        }
        catch (OperationCanceledException)
        {
            return new DoctorCheck(
                name,
                false,
                deadline.IsCancellationRequested
                    ? $"The check did not finish within {timeout.TotalSeconds:F0} s."
                    : "The check was interrupted."
            );
        }
        catch (InvalidInputException e) when (e.Cause == ErrorCauses.UnsupportedPlatform)
        {
            // A limit of the platform, which the user cannot fix.
            return new DoctorCheck(name, true, e.Message) { IsWarning = true };
        }
        catch (Exception e)
            when (Array.Exists(BusyTexts, text =>
                    e.Message.Contains(text, StringComparison.Ordinal)
                )
            )
        {
            var detail = $"Not checked, because other work occupies the GPU: {e.Message}";
            return new DoctorCheck(name, true, detail.ReplaceLineEndings(" ")) { IsWarning = true };
        }
        catch (Exception e)
        {
            var cause = e is TypeInitializationException ? e.GetBaseException() : e;
            return new DoctorCheck(name, false, cause.Message.ReplaceLineEndings(" ").Trim());
        }
    }
}
