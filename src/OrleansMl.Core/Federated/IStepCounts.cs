using OrleansMl.Contracts.Federated;

namespace OrleansMl.Core.Federated;

/// <summary>Told by gateways of devices' ways through rounds, for the rounds' records. Thread-safe.</summary>
public interface IStepCounts
{
    /// <summary>Counts a device at a step of a round; a gateway tells each once.</summary>
    /// <param name="job">The job.</param>
    /// <param name="round">The round.</param>
    /// <param name="step">One of <see cref="RoundSteps"/>.</param>
    void Reached(string job, int round, string step);

    /// <summary>Counts what a device got or sent for a round, as it went over the network.</summary>
    /// <param name="job">The job.</param>
    /// <param name="round">The round.</param>
    /// <param name="device">The device's number.</param>
    /// <param name="down">Bytes of weights that it got.</param>
    /// <param name="up">Bytes of updates that came from it, whatever became of them.</param>
    void Moved(string job, int round, long device, long down, long up);

    /// <summary>Counts a check-in that got no task because the device does not meet a requirement of the round.</summary>
    void Declined(string job, int round, string requirement);
}
