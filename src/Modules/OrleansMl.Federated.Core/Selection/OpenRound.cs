using System.Collections.Concurrent;
using System.Collections.Frozen;

namespace OrleansMl.Federated.Core.Selection;

/// <summary>This silo's selector state for a round, from opening until eviction. Thread-safe.</summary>
internal sealed class OpenRound
{
    private readonly ConcurrentDictionary<long, AcceptedUpdate?> _devices = new();
    private readonly ConcurrentQueue<long> _admittedDevices = new();
    private volatile FrozenSet<int>? _labelSets;
    private readonly long[]? _members;
    private readonly long[] _reserves;
    private readonly long[] _resting;
    private int _admitted;
    private int _share;

    // The quota for which a shortage was last reported, to avoid reporting it twice.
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
        _reserves = DeviceNumbers.Unpack(share.Offer.Reserves.Span);
        _resting = DeviceNumbers.Unpack(share.Offer.Resting.Span);
        Needs = CapabilityNames.NeededBy(share.Offer.Round.Plan);
        _plan = share.Offer.Round;
    }

    /// <summary>The round's plan. The instance is stable until the deadline moves; its device plan is stable while the round is known.</summary>
    public RoundPlan Plan => Volatile.Read(ref _plan);

    /// <summary>The required device capabilities.</summary>
    public DeviceCapabilities Needs { get; }

    /// <summary>The latest offer received.</summary>
    public RoundOffer Offer => Volatile.Read(ref _offer);

    /// <summary>When the offer was withdrawn, or null if it is still open.</summary>
    public DateTimeOffset? ClosedAt =>
        Volatile.Read(ref _closedTicks) is > 0 and var ticks
            ? new DateTimeOffset(ticks, TimeSpan.Zero)
            : null;

    /// <summary>The number of devices admitted on this silo.</summary>
    public int Admitted => Volatile.Read(ref _admitted);

    /// <summary>The fraction of this silo's quota in use.</summary>
    public double Fullness => _members is null ? Admitted / Math.Max(1.0, Share) : 0;

    /// <summary>Whether a device was turned away for lack of quota since the quota last changed.</summary>
    public bool IsShort => Volatile.Read(ref _short) == Share;

    private int Share => Volatile.Read(ref _share);

    /// <summary>Applies a newer offer and quota.</summary>
    public void Update(OfferShare share)
    {
        if (!share.Offer.HasSameLabelSets(Offer))
            _labelSets = share.Offer.LabelSets?.ToFrozenSet();

        Volatile.Write(ref _offer, share.Offer);
        // A round that waits for devices extends its deadline so that late arrivals get their full time.
        var plan = Plan;
        var told = share.Offer.Round;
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

    /// <summary>Marks the round as no longer offered.</summary>
    public void Close(DateTimeOffset now) => Volatile.Write(ref _closedTicks, now.UtcTicks);

    /// <summary>Checks whether the device has the job's labels.</summary>
    public bool HasLabels(in DeviceRequest request) =>
        _labelSets?.Contains(request.Device.LabelSet) ?? true;

    /// <summary>Checks whether the device belongs to the round's cohort or its reserves, whatever its capabilities.</summary>
    public bool IsEligible(in DeviceRequest request) =>
        HasLabels(request)
        && Plan.Group?.Contains(request.Device.Number) is not false
        && (_members is null || IsMember(request.Device.Number) || IsReserve(request))
        && Array.BinarySearch(_resting, request.Device.Number) < 0;

    /// <summary>Whether the round takes devices as they arrive, but at first only those that have not taken part.</summary>
    public bool HasHeadStart => _members is null && _reserves.Length > 0;

    public bool IsReserve(in DeviceRequest request) =>
        Array.BinarySearch(_reserves, request.Device.Number) >= 0
        && !(HasHeadStart && request.Capabilities.HasFlag(DeviceCapabilities.TakesTurns));

    /// <summary>Packs the numbers of the devices that got the task on this silo.</summary>
    public ReadOnlyMemory<byte> PackAdmitted() => DeviceNumbers.Pack([.. _admittedDevices.Order()]);

    /// <summary>Admits an eligible device. An admitted device that has not sent an update keeps its place.</summary>
    /// <param name="isShortage">Whether this is the first rejection for lack of quota since the quota was assigned.</param>
    public bool TryAdmit(long device, out bool isShortage)
    {
        isShortage = false;
        if (_devices.TryGetValue(device, out var accepted))
            return accepted is null;
        if (!TryTakePlace(device))
        {
            var share = Share;
            isShortage = Interlocked.Exchange(ref _short, share) != share;
            return false;
        }
        if (_devices.TryAdd(device, null))
        {
            _admittedDevices.Enqueue(device);
            return true;
        }

        // Concurrent requests from one device need only one place.
        Interlocked.Decrement(ref _admitted);
        return true;
    }

    /// <summary>Records a device's accepted update.</summary>
    public void Finish(long device, AcceptedUpdate update) => _devices[device] = update;

    /// <summary>Returns the device's update accepted on this silo, or null.</summary>
    public AcceptedUpdate? FindAcceptedUpdate(long device) => _devices.GetValueOrDefault(device);

    private bool IsMember(long device) =>
        _members is not null && Array.BinarySearch(_members, device) >= 0;

    private bool TryTakePlace(long device)
    {
        while (true)
        {
            var admitted = Admitted;
            // The members of a sampled cohort are exempt from the quota.
            if (admitted >= Share && !IsMember(device))
                return false;
            if (Interlocked.CompareExchange(ref _admitted, admitted + 1, admitted) == admitted)
                return true;
        }
    }
}
