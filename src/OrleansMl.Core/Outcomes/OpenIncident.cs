namespace OrleansMl.Core.Outcomes;

/// <summary>A fault in the last block of a cycle. Its end and its late outcomes arrive with the next cycle, and are too few to show it again.</summary>
/// <param name="FaultyLoss">The mean squared error or log loss of its rows.</param>
/// <param name="SoundLoss">The same for sound rows, which is lower.</param>
public sealed record OpenIncident(HoldReason Reason, double FaultyLoss, double SoundLoss)
{
    // A single outlier is no evidence.
    private const double MaxRowEvidence = 3;
    private const double MinEvidence = 12;

    /// <summary>Returns the run of rows whose losses are clearly those of the fault, which may be empty.</summary>
    /// <remarks>A row's evidence is its log-likelihood ratio, if errors are normal, or log losses exponential, with either mean.</remarks>
    internal (int Start, int End) FindRest(double[] losses, bool areSquaredErrors)
    {
        var (start, end, sum) = RowRuns.FindLargest(Array.ConvertAll(losses, Weigh));
        return sum < MinEvidence ? default : (start, end);

        double Weigh(double loss)
        {
            var ratio = (loss / SoundLoss) - (loss / FaultyLoss) - Math.Log(FaultyLoss / SoundLoss);
            return Math.Min(MaxRowEvidence, areSquaredErrors ? ratio / 2 : ratio);
        }
    }
}
