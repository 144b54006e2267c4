using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.WarmStart;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Engines.Torch.Increments;

/// <summary>How much of the correction an output serves, and by what factor its logits are scaled.</summary>
/// <remarks>
/// Both factors are tuned by prequential evaluation (test, then train). A batch is unseen when it arrives, so the previous version's loss on it
/// is an honest score for each factor on a grid (<see cref="Ballot"/>). The batch votes for the best one, and the served factor is an
/// exponentially weighted mean of those votes and a prior (<see cref="Votes"/>). A lasting drift thus gets the whole correction, and a passing
/// one little. The factor of the logits is temperature scaling, which keeps a classifier calibrated.
/// </remarks>
/// <param name="Correction">The votes on the correction's factor.</param>
/// <param name="Confidence">The votes on the factor of a classifier's logits.</param>
/// <param name="LearnedRows">The rows that all updates so far have learned.</param>
internal sealed record Blend(Votes Correction, Votes Confidence, double LearnedRows)
{
    private const string Kind = "blend.";

    private static readonly Ballot ConfidenceBallot = new(
        [0.1, 0.2, 0.3, 0.4, 0.5, 0.6, 0.7, 0.8, 0.9, 1, 1.1],
        Prior: 1,
        PriorWeight: 0.3,
        Memory: 0.7
    );

    /// <summary>The factor of a classifier's logits.</summary>
    public double ConfidenceFactor => Confidence.MeanWith(ConfidenceBallot);

    /// <summary>Reads an output's blend; one without votes if the start version has none.</summary>
    public static Blend Read(CarriedArrays carried, ModelStart start, HeadPlan head) =>
        carried.FindStatistics(Kind, start, ParameterNames.Head(head.Name)) is { } values
            ? new(new(values[0], values[1]), new(values[2], values[3]), values[4])
            : new(default, default, 0);

    /// <summary>Returns the correction's factor. It grows with the first period's rows, because a few rows are no reason to change a model.</summary>
    public double CorrectionFactor(Ballot ballot, int periodRows) =>
        Correction.MeanWith(ballot) * Math.Min(1, LearnedRows / periodRows);

    /// <summary>Adds a batch's vote on the correction's factor.</summary>
    /// <param name="ballot">The factors.</param>
    /// <param name="lossOf">Returns the batch's loss with a factor.</param>
    /// <param name="periods">The size of the batch, from 0 to 1.</param>
    public Blend VoteOnCorrection(Ballot ballot, Func<double, double> lossOf, double periods) =>
        this with
        {
            Correction = Correction.Add(ballot, lossOf, periods),
        };

    /// <summary>Adds a batch's vote on the factor of the logits.</summary>
    public Blend VoteOnConfidence(Func<double, double> lossOf, double periods) =>
        this with
        {
            Confidence = Confidence.Add(ConfidenceBallot, lossOf, periods),
        };

    public SafetensorsTensor ToArray(HeadPlan head) =>
        CarriedArrays.Of(
            Kind + ParameterNames.Head(head.Name),
            [Correction.Sum, Correction.Weight, Confidence.Sum, Confidence.Weight, LearnedRows]
        );
}
