using OrleansMl.Contracts;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Federated.Core.Rounds.Screening;
using OrleansMl.TestSupport.Operations;

namespace OrleansMl.Federated.Tests.Stores;

/// <summary>Devices in memory, numbered from 1 as they register; writes fail by plan. It answers as the real one: the same contract suite runs against both.</summary>
public sealed class MemoryDeviceRegistry(FaultPlan faults, TimeProvider time)
    : IDeviceRegistry,
        IKnownDevices
{
    private const int SilentDays = 2;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, long> _secrets = [];
    private readonly SortedDictionary<long, DeviceRow> _devices = [];
    private readonly Dictionary<long, DateOnly> _rejected = [];
    private readonly Dictionary<long, DateOnly> _forgotten = [];
    private readonly List<LabelSet> _labelSets = [];
    private readonly Dictionary<(string Job, int Round, long Device), double> _reserved = [];

    /// <summary>Deletes a device's updates from the ledger, and returns whether a round still needs one.</summary>
    internal Func<long, bool>? Withdraw { get; set; }

    private DateOnly Today => DateOnly.FromDateTime(time.GetUtcNow().UtcDateTime);

    public async Task<DeviceRow> RegisterAsync(
        ReadOnlyMemory<byte> secretHash,
        IReadOnlyDictionary<string, string> labels,
        CancellationToken cancellationToken
    ) => (await RegisterManyAsync([secretHash], labels, cancellationToken))[0];

    public async Task<IReadOnlyList<DeviceRow>> RegisterManyAsync(
        IReadOnlyList<ReadOnlyMemory<byte>> secretHashes,
        IReadOnlyDictionary<string, string> labels,
        CancellationToken cancellationToken
    )
    {
        DeviceRow[] rows = [];
        await faults.ApplyAsync($"registry adds {secretHashes.Count}", () =>
        {
            lock (_gate)
            {
                var set = LabelSetOf(labels);
                rows = [.. secretHashes.Select(hash => Register(hash, set))];
            }
            return Task.CompletedTask;
        });
        return rows;
    }

    public Task<DeviceRow?> FindAsync(long number, CancellationToken cancellationToken)
    {
        lock (_gate)
            return Task.FromResult(Find(number));
    }

    public Task<DeviceRow?> FindAsync(
        ReadOnlyMemory<byte> secretHash,
        CancellationToken cancellationToken
    )
    {
        lock (_gate)
            return Task.FromResult(
                _secrets.TryGetValue(Convert.ToHexStringLower(secretHash.Span), out var number)
                    ? Find(number)
                    : null
            );
    }

    public Task<IReadOnlyList<LabelSet>> ListLabelSetsAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
            return Task.FromResult<IReadOnlyList<LabelSet>>([.. _labelSets]);
    }

    public Task<long> GetHighestNumberAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
            return Task.FromResult(_devices.Keys.DefaultIfEmpty().Max());
    }

    public Task<IReadOnlyList<long>> FilterEligibleAsync(
        CohortDraw draw,
        IReadOnlyList<long> numbers,
        CancellationToken cancellationToken
    )
    {
        lock (_gate)
            return Task.FromResult<IReadOnlyList<long>>([
                .. numbers.Where(number =>
                    _devices.TryGetValue(number, out var device) && IsEligible(draw, device)
                ),
            ]);
    }

    public Task<long> CountAsync(IReadOnlyList<int>? labelSets, CancellationToken cancellationToken)
    {
        lock (_gate)
            return Task.FromResult(
                _devices.Values.LongCount(device =>
                    IsEligible(new() { LabelSets = labelSets }, device)
                )
            );
    }

    public Task<long> CountEligibleAsync(CohortDraw draw, CancellationToken cancellationToken)
    {
        lock (_gate)
            return Task.FromResult(_devices.Values.LongCount(device => IsEligible(draw, device)));
    }

    public async Task<IReadOnlyList<long>> ReserveAsync(
        BudgetReservation reservation,
        CancellationToken cancellationToken
    )
    {
        var (job, round) = (reservation.Job, reservation.Round);
        long[] held = [];
        await faults.ApplyAsync($"registry reserves {job}/{round}", () =>
        {
            lock (_gate)
            {
                foreach (var device in reservation.Devices)
                {
                    if (
                        Find(device)?.PrivacyRho <= reservation.MaxSpentRho
                        && _reserved.TryAdd((job, round, device), reservation.Rho)
                    )
                        AddRho(device, reservation.Rho);
                }
                held =
                [
                    .. _reserved
                        .Keys.Where(key => (key.Job, key.Round) == (job, round))
                        .Select(key => key.Device)
                        .Order(),
                ];
            }
            return Task.CompletedTask;
        });
        return held;
    }

    public Task EndReservationsAsync(
        string job,
        int lastRound,
        bool refund,
        CancellationToken cancellationToken
    ) => faults.ApplyAsync($"registry ends reservations {job}/{lastRound}", () =>
        {
            lock (_gate)
            {
                foreach (
                    var key in _reserved
                        .Keys.Where(key => key.Job == job && key.Round <= lastRound)
                        .ToList()
                )
                {
                    if (_reserved.Remove(key, out var rho) && refund)
                        AddRho(key.Device, -rho);
                }
            }
            return Task.CompletedTask;
        });

    private void AddRho(long device, double rho) =>
        _devices[device] = _devices[device] with
        {
            PrivacyRho = Math.Max(0, _devices[device].PrivacyRho + rho),
        };

    private bool IsEligible(CohortDraw draw, DeviceRow device) =>
        device.Status == DeviceStatus.Active
        && (draw.IncludesSilent || device.Seen >= Today.AddDays(-SilentDays))
        && draw.LabelSets?.Contains(device.LabelSet) != false
        && device.PrivacyRho <= draw.MaxPrivacyRho
        && !draw.Except.Contains(device.Number);

    public Task ReportAsync(
        IReadOnlyList<DeviceReport> reports,
        CancellationToken cancellationToken
    ) => faults.ApplyAsync($"registry reports {reports.Count}", () =>
        {
            lock (_gate)
            {
                foreach (var report in reports)
                {
                    if (Find(report.Device) is { Status: not DeviceStatus.Deleted } device)
                        _devices[report.Device] = After(device, report) with { Seen = Today };
                }
            }
            return Task.CompletedTask;
        });

    /// <summary>Counts a round for devices, as the ledger does in one transaction with its own rows.</summary>
    public void Count(IEnumerable<long> devices, double privacyRho)
    {
        lock (_gate)
            foreach (var device in devices.Select(Find).OfType<DeviceRow>())
                if (device.Status is DeviceStatus.Deleted)
                    AddRho(device.Number, privacyRho);
                else
                    _devices[device.Number] = _devices[device.Number] with
                    {
                        PrivacyRho = device.PrivacyRho + privacyRho,
                        Rounds = device.Rounds + 1,
                        LastRound = Today,
                        Seen = Today,
                    };
    }

    public Task SetStatusAsync(
        long number,
        DeviceStatus status,
        CancellationToken cancellationToken
    ) => faults.ApplyAsync($"registry status of {number}", () =>
        {
            lock (_gate)
            {
                if (
                    !_devices.TryGetValue(number, out var device)
                    || device is { Status: DeviceStatus.Deleted, KeptStatus: null }
                )
                    throw new NotFoundException($"no device {number}");
                _devices[number] = device.KeptStatus is null
                    ? device with
                    {
                        Status = status,
                    }
                    : device with
                    {
                        KeptStatus = status,
                    };
            }
            return Task.CompletedTask;
        });

    public Task<IReadOnlyList<long>> ListBarredAsync(int limit, CancellationToken cancellationToken)
    {
        lock (_gate)
            return Task.FromResult<IReadOnlyList<long>>([
                .. _devices
                    .Values.Where(device =>
                        device.Status is DeviceStatus.Quarantined or DeviceStatus.Blocked
                    )
                    .Select(device => device.Number)
                    .OrderDescending()
                    .Take(limit),
            ]);
    }

    public Task<string?> ForgetAsync(long number, CancellationToken cancellationToken)
    {
        Erase(number);
        return Task.FromResult(
            Withdraw?.Invoke(number) is true ? ForgetWarnings.UpdateInUse : null
        );
    }

    internal bool IsForgotten(long number)
    {
        lock (_gate)
            return Find(number) is { Status: DeviceStatus.Deleted };
    }

    private void Erase(long number)
    {
        lock (_gate)
        {
            if (
                _devices.GetValueOrDefault(number)
                is not { Status: not DeviceStatus.Deleted } device
            )
                return;

            var project = _labelSets
                .Where(set => set.Id == device.LabelSet)
                .SelectMany(set => set.Labels)
                .Where(label => label.Key == DeviceProjects.Label)
                .ToDictionary();
            _forgotten[number] = Today;
            _devices[number] = new()
            {
                Number = number,
                LabelSet = project.Count == 0 ? 0 : LabelSetOf(project),
                Status = DeviceStatus.Deleted,
                KeptStatus = device.Status,
                Seen = new(1970, 1, 1),
                Reputation = device.Reputation,
                PrivacyRho = device.PrivacyRho,
            };
        }
    }

    public async Task RejoinAsync(
        ReadOnlyMemory<byte> secretHash,
        CancellationToken cancellationToken
    )
    {
        if (
            await FindAsync(secretHash, cancellationToken)
            is not { KeptStatus: { } status, Number: var number }
        )
            return;

        lock (_gate)
        {
            _forgotten.Remove(number);
            _devices[number] = _devices[number] with { Status = status, KeptStatus = null };
        }
    }

    public Task KeepForgottenAsync(long number, CancellationToken cancellationToken)
    {
        lock (_gate)
            if (_forgotten.ContainsKey(number))
                _forgotten[number] = Today;
        return Task.CompletedTask;
    }

    public Task<IReadOnlyList<long>> ListForgottenAsync(
        DateTimeOffset since,
        int limit,
        CancellationToken cancellationToken
    )
    {
        lock (_gate)
            return Task.FromResult<IReadOnlyList<long>>([
                .. _forgotten.Keys.Where(number => IsKept(number, since)).Take(limit),
            ]);
    }

    public Task ExpireForgottenAsync(DateTimeOffset before, CancellationToken cancellationToken)
    {
        lock (_gate)
            _forgotten.Keys.Where(number => !IsKept(number, before)).ToList().ForEach(Expire);
        return Task.CompletedTask;
    }

    private bool IsKept(long number, DateTimeOffset since) =>
        _forgotten[number] >= DateOnly.FromDateTime(since.UtcDateTime)
        || _devices[number].KeptStatus is not DeviceStatus.Active;

    private int LabelSetOf(IReadOnlyDictionary<string, string> labels)
    {
        var known = _labelSets.Find(set =>
            set.Labels.Count == labels.Count
            && set.Labels.All(label => labels.GetValueOrDefault(label.Key) == label.Value)
        );
        if (known is not null)
            return known.Id;
        _labelSets.Add(
            new LabelSet
            {
                Id = _labelSets.Count + 1,
                Labels = new Dictionary<string, string>(labels),
            }
        );
        return _labelSets.Count;
    }

    private DeviceRow Register(ReadOnlyMemory<byte> secretHash, int labelSet)
    {
        var secret = Convert.ToHexStringLower(secretHash.Span);
        if (!_secrets.TryGetValue(secret, out var number))
            _secrets[secret] = number = _devices.Count + 1;
        if (_forgotten.ContainsKey(number))
            return _devices[number];
        var device = _devices.TryGetValue(number, out var known)
            ? known with
            {
                LabelSet = labelSet,
                Seen = Today,
            }
            : new DeviceRow
            {
                Number = number,
                LabelSet = labelSet,
                Seen = Today,
            };
        return _devices[number] = device;
    }

    private void Expire(long number)
    {
        _forgotten.Remove(number);
        foreach (var (secret, _) in _secrets.Where(known => known.Value == number).ToArray())
            _secrets.Remove(secret);
        _rejected.Remove(number);
        _devices[number] = new DeviceRow
        {
            Number = number,
            LabelSet = 0,
            Status = DeviceStatus.Deleted,
            Seen = new DateOnly(1970, 1, 1),
        };
    }

    private DeviceRow? Find(long number) =>
        !_devices.TryGetValue(number, out var device) ? null
        : _rejected.TryGetValue(number, out var day)
            ? device with
            {
                Reputation = Reputation.After(
                    device.Reputation,
                    Today.DayNumber - day.DayNumber,
                    0
                ),
            }
        : device;

    private DeviceRow After(DeviceRow device, DeviceReport report)
    {
        var (down, up) = (device.BytesDown + report.BytesDown, device.BytesUp + report.BytesUp);
        if (report.Refusals == 0)
            // Use the stored value: decay is applied on every read.
            return _devices[device.Number] with { BytesDown = down, BytesUp = up };
        var reputation = Reputation.After(device.Reputation, 0, report.Refusals);
        _rejected[device.Number] = Today;
        return device with
        {
            BytesDown = down,
            BytesUp = up,
            Refusals = device.Refusals + report.Refusals,
            Reputation = reputation,
            Status =
                device.Status is DeviceStatus.Active
                && Reputation.IsBarred(reputation, report.QuarantineAfter)
                    ? DeviceStatus.Quarantined
                    : device.Status,
        };
    }
}
