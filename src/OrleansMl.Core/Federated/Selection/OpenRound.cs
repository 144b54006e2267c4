using System.Collections.Concurrent;
using System.Collections.Frozen;

namespace OrleansMl.Core.Federated.Selection;

/// <summary>A round as this silo's selector knows it, from its opening until it is forgotten. Thread-safe.</summary>
internal sealed class OpenRound
{
    private readonly ConcurrentDictionary<long, AcceptedUpdate?> _devices = new();
    private readonly FrozenSet<int>? _labelSets;
    private readonly long[]? _members;
    private readonly long[] _resting;
    private int _admitted;
    private int _share;

    // The share for which a shortage was told: the same isn't told twice.
    private int _short = -1;
    private long _closedTicks;
    private RoundOffer _offer;
    private RoundPlan _plan;

    public OpenRound(OfferShare share)
    {
        _offer = share.Offer;
        _share = share.Share;
        _labelSets = share.Offer.LabelSets?.ToFrozenSet();
        _members =
            share.Offer.Members.Length > 0 ? DeviceNumbers.Unpack(share.Offer.Members.Span) : null;
        _resting = DeviceNumbers.Unpack(share.Offer.Resting.Span);
        Needs = CapabilityNames.NeededBy(share.Offer.Round.Plan);
        _plan = share.Offer.Round;
    }

    /// <summary>The round; the same object until its end moves, and what devices are told in it for as long as the round is known.</summary>
    public RoundPlan Plan => Volatile.Read(ref _plan);

    /// <summary>What a device must be able to do.</summary>
    public DeviceCapabilities Needs { get; }

    /// <summary>The newest that was told of it.</summary>
    public RoundOffer Offer => Volatile.Read(ref _offer);

    /// <summary>When it was no longer offered; null: it is.</summary>
    public DateTimeOffset? ClosedAt =>
        Volatile.Read(ref _closedTicks) is > 0 and var ticks
            ? new DateTimeOffset(ticks, TimeSpan.Zero)
            : null;

    /// <summary>Devices that got the task here.</summary>
    public int Admitted => Volatile.Read(ref _admitted);

    /// <summary>The part of this silo's places that is taken.</summary>
    public double Fullness => _members is null ? Admitted / Math.Max(1.0, Share) : 0;

    /// <summary>Whether a device was sent away for want of places since the last change of the share.</summary>
    public bool IsShort => Volatile.Read(ref _short) == Share;

    private int Share => Volatile.Read(ref _share);

    /// <summary>Takes newer figures and another share.</summary>
    public void Update(OfferShare share)
    {
        Volatile.Write(ref _offer, share.Offer);
        // A round that waits for devices gives those that come later their time, too.
        var (plan, told) = (Plan, share.Offer.Round);
        if (told.Deadline != plan.Deadline)
            Volatile.Write(
                ref _plan,
                plan with
                {
                    OpenedAt = told.OpenedAt,
                    Deadline = told.Deadline,
                }
            );
        Volatile.Write(ref _share, share.Share);
        Volatile.Write(ref _closedTicks, 0);
    }

    /// <summary>Notes that it is no longer offered.</summary>
    public void Close(DateTimeOffset now) => Volatile.Write(ref _closedTicks, now.UtcTicks);

    /// <summary>Checks whether the device belongs to the round's cohort, whatever its capabilities.</summary>
    public bool IsEligible(in DeviceRequest ask) =>
        (_labelSets is null || _labelSets.Contains(ask.Device.LabelSet))
        && (_members is null || Array.BinarySearch(_members, ask.Device.Number) >= 0)
        && Array.BinarySearch(_resting, ask.Device.Number) < 0;

    /// <summary>Gives an eligible device a place; one that has a place and sent nothing yet has it still.</summary>
    /// <param name="device">Its number.</param>
    /// <param name="isShortage">Whether it was refused for want of places, and nobody was since the share was given.</param>
    public bool TryAdmit(long device, out bool isShortage)
    {
        isShortage = false;
        if (_devices.TryGetValue(device, out var accepted))
            return accepted is null;
        if (!TryTakePlace())
        {
            var share = Share;
            isShortage = Interlocked.Exchange(ref _short, share) != share;
            return false;
        }
        if (_devices.TryAdd(device, null))
            return true;
        // The same device asked twice at once: one place is enough.
        Interlocked.Decrement(ref _admitted);
        return true;
    }

    /// <summary>Notes what a device sent.</summary>
    public void Finish(long device, AcceptedUpdate update) => _devices[device] = update;

    /// <summary>What was accepted of the device here; null: nothing.</summary>
    public AcceptedUpdate? FindAcceptedUpdate(long device) => _devices.GetValueOrDefault(device);

    private bool TryTakePlace()
    {
        while (true)
        {
            var admitted = Admitted;
            // Those who were drawn have their places.
            if (_members is null && admitted >= Share)
                return false;
            if (Interlocked.CompareExchange(ref _admitted, admitted + 1, admitted) == admitted)
                return true;
        }
    }
}
