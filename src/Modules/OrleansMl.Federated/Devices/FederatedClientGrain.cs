using Orleans.Concurrency;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Grains.Operations;

namespace OrleansMl.Federated.Devices;

/// <summary>
/// Gives a backend's device one silo, which receives all chunks of its upload and counts its place in a round. The device's only stored
/// state is its row in the registry.
/// </summary>
[GrainType("federated-client")]
[Reentrant]
[RequireRole(SiloRoles.Gateway)]
// A device sleeps for most of the day, and a million activations would fill the silos.
[CollectionAgeLimit(Minutes = 2)]
internal sealed class FederatedClientGrain(
    IDeviceRegistry registry,
    IKnownDevices known,
    IRelayedDevices relay,
    IProjects projects
) : Grain, IFederatedClientGrain
{
    private const int MaxIdLength = 256;

    private DeviceClaims? _device;

    // Counts enrolments and erasures, so that a slower lookup does not undo one.
    private int _changes;

    private string Id => this.GetPrimaryKeyString();

    public Task<FederatedClientStatus> EnrolAsync(
        IReadOnlyDictionary<string, string> labels,
        CancellationToken cancellationToken
    ) => RegisterAsync(labels, rejoins: false, cancellationToken);

    public Task<FederatedClientStatus> RejoinAsync(
        IReadOnlyDictionary<string, string> labels,
        CancellationToken cancellationToken
    ) => RegisterAsync(labels, rejoins: true, cancellationToken);

    private async Task<FederatedClientStatus> RegisterAsync(
        IReadOnlyDictionary<string, string> labels,
        bool rejoins,
        CancellationToken cancellationToken
    )
    {
        if (Id.Length > MaxIdLength)
            throw new InvalidInputException(
                $"A device's ID must have at most {MaxIdLength} characters, got {Id.Length}."
            );
        if (!projects.IsCurrent)
            throw new UnavailableException(
                "This silo cannot check the device's project at the moment. Try again."
            );

        var merged = new Dictionary<string, string>(
            (await GetAsync(cancellationToken))?.Labels ?? new Dictionary<string, string>()
        );
        foreach (var (name, value) in labels ?? merged.ToDictionary())
            merged[name] = value;

        var all = DeviceProjects.With(merged, projects.OwnerOf(Id));
        if (rejoins)
            await registry.RejoinAsync(DeviceSecrets.HashId(Id), cancellationToken);

        var row = await registry.RegisterAsync(DeviceSecrets.HashId(Id), all, cancellationToken);
        DropCachedDevice();
        await DenyIfForgottenAsync(row, cancellationToken);
        return Describe(row, all);
    }

    public async Task<FederatedClientStatus?> GetAsync(CancellationToken cancellationToken)
    {
        if (await FindAsync(cancellationToken) is not { Status: not DeviceStatus.Deleted } row)
            return null;

        var sets = await registry.ListLabelSetsAsync(cancellationToken);
        return Describe(
            row,
            sets.FirstOrDefault(set => set.Id == row.LabelSet)?.Labels
                ?? new Dictionary<string, string>()
        );
    }

    public async Task<string> ForgetAsync(CancellationToken cancellationToken)
    {
        try
        {
            // Backends return this result from a route, where ASP.NET Core fails on a null string.
            return await FindAsync(cancellationToken) is { } row
                ? await registry.ForgetAsync(row.Number, cancellationToken) ?? ""
                : "";
        }
        finally
        {
            DropCachedDevice();
        }
    }

    public async Task<CheckInResponse> CheckInAsync(
        CheckInRequest request,
        CancellationToken cancellationToken
    ) =>
        await relay.CheckInAsync(await RequireAsync(cancellationToken), request, cancellationToken);

    public async Task<CurrentModel> GetModelAsync(
        string job,
        CancellationToken cancellationToken
    ) => await relay.GetModelAsync(await RequireAsync(cancellationToken), job, cancellationToken);

    public async Task<AliasedModel> GetAliasedModelAsync(
        string reference,
        CancellationToken cancellationToken
    ) =>
        await relay.GetAliasedModelAsync(
            await RequireAsync(cancellationToken),
            reference,
            cancellationToken
        );

    public async Task<FileChunk> ReadFileAsync(
        string job,
        ArtifactId file,
        long offset,
        int count,
        CancellationToken cancellationToken
    ) =>
        await relay.ReadFileAsync(
            await RequireAsync(cancellationToken),
            job,
            file,
            offset,
            count,
            cancellationToken
        );

    public async Task<DevicePlan> GetPlanAsync(string task, CancellationToken cancellationToken) =>
        await relay.GetPlanAsync(await RequireAsync(cancellationToken), task, cancellationToken);

    public async Task<FileChunk> ReadWeightsAsync(
        string task,
        long offset,
        int count,
        CancellationToken cancellationToken
    ) =>
        await relay.ReadWeightsAsync(
            await RequireAsync(cancellationToken),
            task,
            offset,
            count,
            cancellationToken
        );

    public async Task<UpdateUpload> SubmitUpdateAsync(
        string task,
        UpdatePart chunk,
        CancellationToken cancellationToken
    ) =>
        await relay.SubmitUpdateAsync(
            await RequireAsync(cancellationToken),
            task,
            chunk,
            cancellationToken
        );

    public async Task<long> GetReceivedAsync(
        string task,
        ArtifactId sha256,
        CancellationToken cancellationToken
    ) =>
        await relay.GetReceivedAsync(
            await RequireAsync(cancellationToken),
            task,
            sha256,
            cancellationToken
        );

    public async Task SendStepAsync(
        string task,
        string step,
        ReadOnlyMemory<byte> message,
        CancellationToken cancellationToken
    ) =>
        await relay.SendStepAsync(
            await RequireAsync(cancellationToken),
            task,
            step,
            message,
            cancellationToken
        );

    public async Task<byte[]?> WaitStepAsync(
        string task,
        string step,
        CancellationToken cancellationToken
    ) =>
        await relay.WaitStepAsync(
            await RequireAsync(cancellationToken),
            task,
            step,
            cancellationToken
        );

    private static FederatedClientStatus Describe(
        DeviceRow row,
        IReadOnlyDictionary<string, string> labels
    ) =>
        new()
        {
            Device = row.Number,
            Labels = new Dictionary<string, string>(labels),
            IsBarred = row.Status is not DeviceStatus.Active,
            Rounds = row.Rounds,
            LastRound = row.LastRound,
            PrivacyRho = row.PrivacyRho,
            BytesDown = row.BytesDown,
            BytesUp = row.BytesUp,
        };

    private Task<DeviceRow?> FindAsync(CancellationToken cancellationToken) =>
        known.FindAsync(DeviceSecrets.HashId(Id), cancellationToken);

    private async ValueTask<DeviceClaims> RequireAsync(CancellationToken cancellationToken)
    {
        while (_device is null)
        {
            var before = _changes;
            var row = await FindAsync(cancellationToken)
                ?? throw new DeviceRejectedException(
                    "This device is not enrolled. Call EnrolAsync first."
                )
                {
                    Status = 401,
                    Code = "unauthorized",
                    Reason = "unknown",
                };
            if (before != _changes)
                continue;

            await DenyIfForgottenAsync(row, cancellationToken);
            _device = new DeviceClaims(row.Number, row.LabelSet, DateTimeOffset.MaxValue);
        }
        return _device.Value;
    }

    private void DropCachedDevice()
    {
        _device = null;
        _changes++;
    }

    // SDKs respond to a 401 by enrolling again, so this is a 403.
    private async Task DenyIfForgottenAsync(DeviceRow row, CancellationToken cancellationToken)
    {
        if (row.Status is not DeviceStatus.Deleted)
            return;

        await registry.KeepForgottenAsync(row.Number, cancellationToken);
        throw new DeviceRejectedException(
            "This device was forgotten. It takes part again only if the app enrols it on purpose, or the backend calls RejoinAsync."
        )
        {
            Status = 403,
            Code = UpdateRefusals.NotSelected,
            Reason = DeviceRejectedException.ForgottenReason,
        };
    }
}
