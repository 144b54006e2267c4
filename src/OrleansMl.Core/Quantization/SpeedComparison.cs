using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Quantization;

/// <summary>Times two models on the same requests. They take turns, so that other load on the machine affects both alike.</summary>
public static class SpeedComparison
{
    private const int MinRounds = 3;
    private const int MaxRounds = 64;
    private static readonly TimeSpan Budget = TimeSpan.FromSeconds(3);

    /// <summary>Returns each model's median milliseconds per request, after a warm-up. Blocks; call it off the thread pool.</summary>
    public static (double First, double Second) Measure(
        IInferenceSession first,
        IInferenceSession second,
        IReadOnlyList<IReadOnlyList<InferenceTensor>> requests,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        Time(first, 0);
        Time(second, 0);

        var began = time.GetTimestamp();
        List<(double First, double Second)> rounds = [];
        while (
            rounds.Count < MinRounds
            || (rounds.Count < MaxRounds && time.GetElapsedTime(began) < Budget)
        )
            rounds.Add((Time(first, rounds.Count), Time(second, rounds.Count)));

        return (
            OrderStatistics.Quantile(rounds.ConvertAll(round => round.First), 0.5),
            OrderStatistics.Quantile(rounds.ConvertAll(round => round.Second), 0.5)
        );

        double Time(IInferenceSession session, int round)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var start = time.GetTimestamp();
            session.Run(requests[round % requests.Count], []);
            return time.GetElapsedTime(start).TotalMilliseconds;
        }
    }
}
