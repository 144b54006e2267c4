namespace OrleansMl.Federated.Core.Simulation;

/// <summary>A backdoor trigger that sets an example's last values to the data's maximum. In an image it appears as a bright line at the end.</summary>
/// <param name="Target">The target class for triggered examples.</param>
/// <param name="Values">The number of trailing values to set, at least 1.</param>
public sealed record BackdoorTrigger(int Target, int Values)
{
    /// <summary>Applies the trigger to an example.</summary>
    /// <param name="example">Changed in place.</param>
    /// <param name="largest">The maximum value in the data.</param>
    public void Stamp(Span<float> example, float largest) =>
        example[Math.Max(0, example.Length - Values)..].Fill(largest);
}
