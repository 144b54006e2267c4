using OrleansMl.Core.Numerics;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Privacy.MembershipInference;

/// <summary>
/// Turns correct membership guesses into a lower bound on ε (Steinke, Nasr and Jagielski, Privacy Auditing with One (1) Training Run, NeurIPS 2023).
/// Unlike bounds from error rates, it does not assume that the guesses about one model are independent.
/// </summary>
public static class PrivacyAudit
{
    /// <summary>Stricter than that of the intervals, because a bound above a promised ε is a serious claim.</summary>
    private const double Significance = 0.01;
    private const double MaxEpsilon = 16;
    private const int Bisections = 20;

    /// <summary>The numbers of guesses that are tried. They are fixed, and share the significance level.</summary>
    private static readonly int[] Guesses = [30, 100, 300, 1_000, 3_000, 10_000];

    /// <summary>Returns the largest ε that the ranking refutes at 99% confidence; 0 if it refutes none.</summary>
    /// <param name="ranked">Whether each row is a member, from the likeliest member to the least likely. Half of the rows are members.</param>
    /// <param name="delta">The δ of the guarantee.</param>
    public static double LowerBound(bool[] ranked, double delta)
    {
        ArgumentNullException.ThrowIfNull(ranked);
        // Either end of the ranking can be evidence: very low losses for members, and very high ones for non-members.
        List<(int Guesses, int Correct)> tests =
        [
            .. Guesses
                .Where(guesses => 2 * guesses <= ranked.Length)
                .SelectMany(guesses =>
                    new[]
                    {
                        (guesses, ranked.AsSpan(..guesses).Count(true)),
                        (guesses, ranked.AsSpan(^guesses..).Count(false)),
                    }
                ),
        ];
        var slack = 2 * ranked.Length * delta;
        return tests
            .Select(test => Refuted(test.Guesses, test.Correct, slack, Significance / tests.Count))
            .DefaultIfEmpty()
            .Max();
    }

    private static double Refuted(int guesses, int correct, double slack, double significance)
    {
        if (2 * correct <= guesses)
            return 0;

        var low = 0.0;
        var high = MaxEpsilon;
        for (var i = 0; i < Bisections; i++)
        {
            var epsilon = (low + high) / 2;
            if (PValue(guesses, correct, epsilon, slack) <= significance)
                low = epsilon;
            else
                high = epsilon;
        }
        return low;
    }

    /// <summary>Bounds the probability of at least this many correct guesses under (ε, δ)-differential privacy.</summary>
    private static double PValue(int guesses, int correct, double epsilon, double slack)
    {
        var probability = Logits.Sigmoid(epsilon);
        var tail = SpecialFunctions.RegularizedBeta(probability, correct, guesses - correct + 1);
        if (slack == 0)
            return tail;

        var logMass =
            SpecialFunctions.LogGamma(guesses + 1)
            - SpecialFunctions.LogGamma(correct + 1)
            - SpecialFunctions.LogGamma(guesses - correct + 1)
            + (correct * Math.Log(probability))
            + ((guesses - correct) * Math.Log(1 - probability));
        var below = 0.0;
        var steepest = 0.0;
        for (var count = correct; count > 0; count--)
        {
            logMass += Math.Log(count / (guesses - count + 1.0)) - epsilon;
            below += Math.Exp(logMass);
            steepest = Math.Max(steepest, below / (correct - count + 1));
        }
        return tail + (slack * steepest);
    }
}
