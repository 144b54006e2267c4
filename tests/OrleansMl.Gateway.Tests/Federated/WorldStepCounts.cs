using System.Collections.Concurrent;
using OrleansMl.Federated.Core;

namespace OrleansMl.Gateway.Tests.Federated;

/// <summary>Records the device step counts that a gateway reports.</summary>
public sealed class WorldStepCounts : IStepCounts
{
    private readonly Dictionary<(string Job, int Round, string Step), int> _told = [];

    public IReadOnlyDictionary<(string Job, int Round, string Step), int> Told
    {
        get
        {
            lock (_told)
                return new Dictionary<(string, int, string), int>(_told);
        }
    }

    /// <summary>Bytes that devices got and sent.</summary>
    public (long Down, long Up) Bytes
    {
        get
        {
            lock (_told)
                return field;
        }
        private set;
    }

    public void RecordTransfer(string job, int round, long device, long down, long up)
    {
        lock (_told)
            Bytes = (Bytes.Down + down, Bytes.Up + up);
    }

    public ConcurrentQueue<long> Contacts { get; } = new();

    public void RecordContact(long device) => Contacts.Enqueue(device);

    public void Reached(string job, int round, string step)
    {
        lock (_told)
            _told[(job, round, step)] = _told.GetValueOrDefault((job, round, step)) + 1;
    }

    public void Declined(string job, int round, string requirement) =>
        Reached(job, round, requirement);
}
