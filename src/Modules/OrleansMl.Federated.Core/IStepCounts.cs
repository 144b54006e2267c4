using OrleansMl.Contracts.Federated;

namespace OrleansMl.Federated.Core;

/// <summary>Collects gateways' reports of device progress for round records. Thread-safe.</summary>
public interface IStepCounts
{
    /// <summary>Counts a device that reached a step. A gateway reports each device and step once.</summary>
    /// <param name="step">One of <see cref="RoundSteps"/>.</param>
    void Reached(string job, int round, string step);

    /// <summary>Counts a device's bytes on the wire for a round.</summary>
    /// <param name="device">The device's number.</param>
    /// <param name="down">Bytes of weights downloaded.</param>
    /// <param name="up">Bytes of updates uploaded, whether accepted or not.</param>
    void RecordTransfer(string job, int round, long device, long down, long up);

    /// <summary>Records a device's request, so that the device does not count as silent. Cheap enough for every request.</summary>
    void RecordContact(long device);

    /// <summary>Counts a check-in that got no task because the device does not meet a requirement of the round.</summary>
    void Declined(string job, int round, string requirement);
}
