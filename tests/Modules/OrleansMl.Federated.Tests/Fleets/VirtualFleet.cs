using OrleansMl.Updates.Numbers;

namespace OrleansMl.Federated.Tests.Fleets;

/// <summary>
/// Phones that sleep for as long as they are told, are available for eight hours of their local night, train for half a minute to two
/// minutes, and drop out of a fifth of their tasks.
/// </summary>
internal sealed class VirtualFleet
{
    /// <summary>The smallest part of the fleet that is available at any time of day. The mean is a third.</summary>
    public const double LeastAvailability = 0.15;

    public const double Dropouts = 0.2;

    private const double Hour = 3_600;
    private const double Day = 24 * Hour;
    private const double Night = 8 * Hour;

    /// <summary>Hours from UTC, each for a tenth of the phones.</summary>
    private static readonly double[] Zones = [-8, -5, -3, 0, 1, 2, 5.5, 8, 8, 9];

    private readonly VirtualClock _clock;
    private readonly float[] _bedtimes;

    /// <summary>The round of a device's update, or 0 if its next event is a check-in.</summary>
    private readonly PriorityQueue<(int Device, int Round), double> _events = new();
    private readonly List<int> _checkInsByMinute = [];
    private SplitMix64 _random = new(1);

    public VirtualFleet(int devices, VirtualClock clock)
    {
        (_clock, _bedtimes) = (clock, new float[devices + 1]);
        for (var device = 1; device <= devices; device++)
        {
            // From 21:00 to 01:00, local time.
            _bedtimes[device] = (float)(
                (21 + (4 * _random.NextDouble()) - Zones[_random.NextBelow(Zones.Length)]) * Hour
            );
            Sleep(device, 90 * _random.NextDouble());
        }
    }

    public long CheckIns => _checkInsByMinute.Sum(count => (long)count);

    /// <summary>The check-ins of each minute since the start.</summary>
    public IReadOnlyList<int> CheckInsByMinute => _checkInsByMinute;

    /// <summary>Runs the job until this many rounds have ended.</summary>
    /// <exception cref="TimeoutException">The job has ended no round for a day.</exception>
    public async Task RunAsync(VirtualJob job, int rounds, CancellationToken cancellationToken)
    {
        while (job.Rounds.Count < rounds)
        {
            while (_events.TryPeek(out var next, out var time) && time < job.DueAt)
            {
                _events.Dequeue();
                _clock.Seconds = time;
                if (next.Round == 0)
                    CheckIn(job, next.Device);
                else
                    Sleep(next.Device, job.Submit(next.Device, next.Round) ?? 1);
            }

            _clock.Seconds = job.DueAt;
            if (
                _clock.Seconds
                    - (job.Rounds is [.., var last] ? VirtualClock.SecondsOf(last.EndedAt) : 0)
                > Day
            )
                throw new TimeoutException($"The job is stuck after {job.Rounds.Count} rounds.");
            await job.AdvanceAsync(cancellationToken);
        }
    }

    private void CheckIn(VirtualJob job, int device)
    {
        var minute = (int)(_clock.Seconds / 60);
        while (_checkInsByMinute.Count <= minute)
            _checkInsByMinute.Add(0);
        _checkInsByMinute[minute]++;

        var result = job.CheckIn(device);
        if (result.Round is not { } round)
            Sleep(device, result.RetryAfterSeconds);
        else if (_random.NextDouble() < Dropouts)
            Sleep(device, Hour * (0.5 + _random.NextDouble()));
        else
            _events.Enqueue(
                (device, round.Round),
                _clock.Seconds + (30 * Math.Pow(4, _random.NextDouble()))
            );
    }

    /// <summary>A phone that is due during its day checks in when its night begins.</summary>
    private void Sleep(int device, double seconds)
    {
        var due = _clock.Seconds + seconds;
        var sinceBedtime = (due - _bedtimes[device] + (2 * Day)) % Day;
        _events.Enqueue((device, 0), sinceBedtime < Night ? due : due + Day - sinceBedtime);
    }
}
