namespace OrleansMl.Engines.Torch.Increments;

/// <summary>A weighted mean of the values that predicted each batch best. Unlike a sum of losses, no single batch can dominate it.</summary>
internal readonly record struct Votes(double Sum, double Weight)
{
    /// <summary>A vote counts half if the losses of the choices differ by this fraction.</summary>
    private const double ClearDifference = 0.02;

    public double MeanWith(Ballot ballot) =>
        (Sum + (ballot.Prior * ballot.PriorWeight)) / (Weight + ballot.PriorWeight);

    /// <summary>Adds the vote of a batch whose size is a fraction of a period.</summary>
    public Votes Add(Ballot ballot, Func<double, double> lossOf, double periods)
    {
        var losses = Array.ConvertAll(ballot.Choices, choice => lossOf(choice));
        var difference = Math.Log(losses.Max() / losses.Min());
        if (!double.IsFinite(difference))
            return this;

        var best = ballot.Choices[Array.IndexOf(losses, losses.Min())];
        var weight = periods * difference / (difference + ClearDifference);
        var kept = Math.Pow(ballot.Memory, periods);
        return new((kept * Sum) + (weight * best), (kept * Weight) + weight);
    }
}
