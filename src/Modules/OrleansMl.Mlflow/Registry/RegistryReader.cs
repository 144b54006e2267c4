using System.Globalization;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Core.Tracking;
using OrleansMl.Core.Tracking.Mirroring;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Mlflow.Protocol;
using OrleansMl.Mlflow.Stores;

namespace OrleansMl.Mlflow.Registry;

/// <summary>
/// Joins MLflow's metadata with the models' grains. The grains decide which versions and aliases exist, so models that were trained
/// or imported in OrleansMl appear without being copied.
/// </summary>
internal sealed class RegistryReader(MlflowCall call)
{
    // Follows a model's own name if MLflow's client has given that name to another model.
    private const string Displaced = " (OrleansMl)";
    private const int CatalogPage = 1000;

    private IRegistryStore Store => call.Service<IRegistryStore>();

    /// <summary>Returns the model that the request's <c>name</c> stands for, if the caller has the route's permission for it.</summary>
    public async Task<RegistryModel> RequestedModelAsync()
    {
        var name = call.Fields.Text("name");
        var model = await FindReadableAsync(name);
        Caller.Require(call.Context, ResourceKind.Model, model?.Id ?? call.Scope.FullName(name));
        if (model is null)
            throw ModelNotFound(name);

        AuditTrail.AddDetail(call.Context, $"MLflow name '{name}'", $"model/{model.Id}");
        return model;
    }

    /// <summary>Returns the version that the request's <c>name</c> and <c>version</c> stand for.</summary>
    public async Task<(
        RegistryModel Model,
        RegisteredVersionRecord Version
    )> RequestedVersionAsync()
    {
        var number = ParseVersion(call.Fields.Text("version"));
        var model = await RequestedModelAsync();
        return (model, await GetVersionAsync(model, number));
    }

    public static NotFoundException ModelNotFound(string name) =>
        new($"Registered Model with name={name} not found.");

    public static int ParseVersion(string text) =>
        int.TryParse(
            text,
            NumberStyles.AllowLeadingSign,
            CultureInfo.InvariantCulture,
            out var number
        )
            ? number
            : throw new InvalidInputException(
                $"Parameter 'version' must be an integer, got '{text}'."
            );

    /// <summary>Finds a model by the name that the caller uses; null also if the caller may not read it.</summary>
    public async Task<RegistryModel?> FindReadableAsync(string name)
    {
        TrackingRules.CheckLength(name, RegistryNames.MaxLength, "name");
        // The name as it is can be a model that the default project shares with the caller's project.
        foreach (var fullName in new[] { call.Scope.FullName(name), name }.Distinct())
        {
            if (await FindAsync(fullName) is { } model && MayRead(model.Id))
                return model;
        }
        return null;
    }

    /// <summary>Finds a model by its name with the project's prefix. Does not check access.</summary>
    public async Task<RegistryModel?> FindAsync(string fullName)
    {
        if (await Store.FindByNameAsync(fullName, call.Aborted) is { } record)
            return await LoadAsync(record);

        var id = fullName.EndsWith(Displaced, StringComparison.Ordinal)
            ? fullName[..^Displaced.Length]
            : fullName;
        if (
            !ResourceName.IsValid(id)
            || await Store.FindAsync(id, call.Aborted) is not null
            || (id != fullName && await Store.FindByNameAsync(id, call.Aborted) is null)
            || await Grain(id).GetAsync(call.Aborted) is not { IsPipeline: false } state
        )
            return null;

        var created = state.CreatedAt.ToUnixTimeMilliseconds();
        return new(new(id, fullName, created, created), state);
    }

    public async Task<RegistryModel> LoadAsync(RegisteredModelRecord record) =>
        RegistryModel.Of(
            record,
            await Grain(record.Model).GetAsync(call.Aborted) is { IsPipeline: false } state
                ? state
                : null
        );

    /// <summary>Lists the models that the caller may read, without waking their grains.</summary>
    public async Task<List<RegisteredModelRecord>> ListAsync()
    {
        var visible = Caller.Visible(call.Context, ResourceKind.Model);
        var stored = await Store.ListAsync(call.Aborted);
        var names = stored.Select(record => record.Name).ToHashSet();
        var records = stored
            .Where(record => visible?.Includes(record.Model) != false)
            .ToDictionary(record => record.Model);

        foreach (
            var model in await ReadCatalogAsync<ModelSummary>(
                CatalogKinds.Model,
                prefix: null,
                visible
            )
        )
        {
            if (model.IsPipeline)
                continue;

            var name = names.Contains(model.Name) ? model.Name + Displaced : model.Name;
            var record = records.GetValueOrDefault(model.Name)
                ?? new(model.Name, name, model.CreatedAt.ToUnixTimeMilliseconds(), 0);
            records[model.Name] = record with
            {
                UpdatedAt = Math.Max(record.UpdatedAt, model.UpdatedAt.ToUnixTimeMilliseconds()),
            };
        }
        return [.. records.Values];
    }

    public async Task<RegisteredVersionRecord> GetVersionAsync(RegistryModel model, int number)
    {
        var state = model.State;
        if (
            state.HasVersion(number)
            && await Store.FindVersionAsync(model.Id, number, call.Aborted) is { } stored
        )
            return stored;
        if (
            state.IsServable(number)
            && await Grain(model.Id).GetVersionAsync(number, call.Aborted) is { } version
        )
            return Native(version.Id, version.CreatedAt, version.RegisteredBy, version.Lineage.Run);
        // The silo failed before it stored the row. The number is taken, so the version must be visible enough to be deleted.
        if (state.HasVersion(number))
            return new(model.Id, number, model.Record.UpdatedAt, model.Record.UpdatedAt);

        throw new NotFoundException(
            $"Model Version (name={call.Scope.DisplayName(model.Record.Name)}, version={number}) not found."
        );
    }

    /// <summary>Lists a model's versions in ascending order.</summary>
    public async Task<List<RegisteredVersionRecord>> ListVersionsAsync(RegistryModel model) =>
        [
            .. (await ListVersionsAsync([model.Id]))
                .Where(version => model.State.HasVersion(version.Version))
                .OrderBy(version => version.Version),
        ];

    /// <summary>Lists the versions of some models. After a crash, this can include a version that its grain has deleted.</summary>
    public async Task<IEnumerable<RegisteredVersionRecord>> ListVersionsAsync(
        HashSet<string> models
    )
    {
        var stored = await Store.ListVersionsAsync(models, call.Aborted);
        var prefix = models.Count == 1 ? $"{models.First()}@" : null;
        var servable = await ReadCatalogAsync<ModelVersionSummary>(
            CatalogKinds.ModelVersion,
            prefix,
            Caller.Visible(call.Context, ResourceKind.Model)
        );
        return stored
            .Concat(
                servable
                    .Where(version => models.Contains(version.Id.Name))
                    .Select(version =>
                        Native(version.Id, version.CreatedAt, version.RegisteredBy, version.Run)
                    )
            )
            .DistinctBy(version => (version.Model, version.Version));
    }

    private static RegisteredVersionRecord Native(
        ModelVersionId id,
        DateTimeOffset createdAt,
        string by,
        TrainingRunId? run
    ) =>
        new(
            id.Name,
            id.Version,
            createdAt.ToUnixTimeMilliseconds(),
            createdAt.ToUnixTimeMilliseconds()
        )
        {
            User = by,
            RunId = run is { } training ? MirroredRunIds.OfTrainingRun(training.Value) : "",
        };

    /// <summary>Reads all summaries of a kind. A null filter does not check access.</summary>
    public async Task<List<T>> ReadCatalogAsync<T>(string kind, string? prefix, NameFilter? visible)
    {
        List<T> summaries = [];
        while (true)
        {
            var query = new CatalogQuery(kind, [], prefix, summaries.Count, CatalogPage)
            {
                Names = visible,
            };
            var rows = await call.Service<ICatalog>().ListAsync(query, call.Aborted);
            summaries.AddRange(
                rows.Select(row =>
                    JsonSerializer.Deserialize<T>(row.Summary, ContractsJson.Options)!
                )
            );
            if (rows.Count < CatalogPage)
                return summaries;
        }
    }

    private bool MayRead(string model) =>
        Caller.May(call.Context, Permission.Read, ResourceKind.Model, model);

    private IModelGrain Grain(string model) => call.Context.Grain<IModelGrain>(model);
}
