using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Security;
using OrleansMl.Core.Tracking;
using OrleansMl.Gateway;
using OrleansMl.Gateway.Datasets;
using OrleansMl.Gateway.ModelImport;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Mlflow.Protocol;
using OrleansMl.Mlflow.Stores;
using OrleansMl.Mlflow.Tracking;
using OrleansMl.Services.Projects;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Mlflow.Registry;

/// <summary>
/// Registers a version: the model's grain assigns the number, then the files and the metadata are stored. If the silo fails in
/// between, nothing was acknowledged: an ONNX version appears like an imported one, and any other as a failed registration.
/// </summary>
internal sealed class VersionRegistration(MlflowCall call)
{
    private const string VersionsTag = "mlflow.modelVersions";
    private const int MaxFieldLength = 2000;
    private static readonly string[] NotWeights = [".yaml", ".txt", ".json", ".py", ".pkl"];

    private readonly string _commandId = CommandIds.Take(null);

    private string By => Caller.Name(call.Context);

    private IProjects Projects => call.Service<IProjects>();

    public async Task<object?> RunAsync()
    {
        var record = ReadRequest();
        var reader = new RegistryReader(call);
        var model = await reader.RequestedModelAsync();
        var source = await new VersionSources(call).ResolveAsync(
            record.Source!,
            record.RunId,
            record.LoggedModelId
        );
        var project = Projects.OwnerOf(model.Id);

        // The source already references the files, and the version's number is not known yet.
        await call.Service<ProjectStorage>()
            .AdmitFilesAsync(
                project,
                source.Files.Select(file => file.Artifact),
                () => Task.CompletedTask,
                call.Aborted
            );

        var number = await RegisterAsync(model.Id, source, record.Source!);
        call.Service<ModelRoutes>().Invalidate(model.Id);
        AuditTrail.AddDetail(call.Context, $"version {number}");

        // The version exists now, so it is completed even if the caller disconnects.
        var root = FileRoot.OfVersion(model.Id, number);
        var files = call.Service<ITrackedFiles>();
        var now = call.Now;
        await files.DeleteAsync(root, "", CancellationToken.None);
        await files.PutAsync(
            root,
            Projects.Qualify(project, ""),
            source.Files,
            CancellationToken.None
        );
        record = record with
        {
            Model = model.Id,
            Version = number,
            CreatedAt = now,
            UpdatedAt = now,
            ExternalLocation = source is { Files.Count: 0, Copied: null } ? source.Uri : null,
            RunId = record.RunId.Length > 0 ? record.RunId : source.Logged?.SourceRunId ?? "",
            LoggedModelId = source.Logged?.Id ?? "",
        };
        await call.Service<IRegistryStore>()
            .UpdateVersionsAsync([record], _ => record, CancellationToken.None);

        await call.TouchAsync(model);
        if (source.Logged is { } logged)
            await LinkAsync(logged, call.Scope.DisplayName(model.Record.Name), number);
        return new
        {
            ModelVersion = RegistryJson.Of(call, await reader.LoadAsync(model.Record), record),
        };
    }

    private RegisteredVersionRecord ReadRequest()
    {
        var fields = call.Fields;
        foreach (var field in new[] { "source", "run_id", "run_link", "model_id" })
            TrackingRules.CheckLength(fields.OptionalText(field), MaxFieldLength, field);

        var record = new RegisteredVersionRecord("", 0, 0, 0)
        {
            Source = fields.Text("source"),
            RunId = fields.OptionalText("run_id") ?? "",
            RunLink = fields.OptionalText("run_link") ?? "",
            LoggedModelId = fields.OptionalText("model_id") ?? "",
            Description = call.Description(),
            User = By,
        };
        return record with
        {
            Tags = record.Tags.With(RegistryWriter.RejectPrompt(TaskTags.Read(call))),
        };
    }

    private async Task<int> RegisterAsync(string model, VersionSource source, string origin)
    {
        var grain = call.Context.Grain<IModelGrain>(model);
        var description = await ReadDescriptionAsync(source.Files);

        // The grain calls ignore a disconnect: the grain could commit anyway, and the version would lack its files and metadata.
        if (source.Copied is null && description?.OnnxPath is null)
            return await grain.RegisterStoredVersionAsync(
                _commandId,
                description?.Flavor ?? (source.Files.Count == 0 ? "external" : "unknown"),
                CancellationToken.None
            );

        // The same rule as for 'oml model import': a new servable version can receive traffic at once.
        if (!Caller.May(call.Context, Permission.Operate, ResourceKind.Model, model))
            throw RequestException.InsufficientScope(
                $"'{By}' is not allowed to register an ONNX version of '{model}'. The cluster serves ONNX versions, so registering them requires one of the roles {RolePermissions.RolesWith(Permission.Operate)}."
            );

        var version = source.Copied is { } copied
            ? await grain.RegisterVersionAsync(CopyOf(copied, model), CancellationToken.None)
            : await ImportAsync(model, source.Files, description!, origin);
        return version.Id.Version;
    }

    private async Task<MlModelFile?> ReadDescriptionAsync(IReadOnlyList<TrackedFile> files)
    {
        if (files.FirstOrDefault(each => each.Path == MlModelFile.Name) is not { } file)
            return null;
        if (file.Bytes > MlModelFile.MaxBytes)
            throw new InvalidInputException(
                $"{MlModelFile.Name}: expected at most {MlModelFile.MaxBytes:N0} bytes, got {file.Bytes:N0}. Remove large metadata from the model."
            );

        using var lease = await call.Service<ILocalArtifacts>()
            .AcquireAsync(file.Artifact, call.Aborted);
        using var text = new StringReader(await File.ReadAllTextAsync(lease.Path, call.Aborted));
        return MlModelFile.Parse(text);
    }

    private async Task<ModelVersionSnapshot> ImportAsync(
        string model,
        IReadOnlyList<TrackedFile> files,
        MlModelFile description,
        string origin
    )
    {
        var parts = OnnxFiles(files, TrackedPath.Normalize(description.OnnxPath));
        using var slot = await call.Service<ImportSlots>().TakeAsync(call.Aborted);
        using var folder = call.Service<Spool>().CreateFolder();
        List<IArtifactLease> leases = [];
        try
        {
            foreach (var part in parts)
                leases.Add(
                    await call.Service<ILocalArtifacts>().AcquireAsync(part.Artifact, call.Aborted)
                );

            var upload = new ModelUpload(
                [.. parts.Zip(leases, (part, lease) => new ModelSourceFile(part.Path, lease.Path))],
                Labels: null,
                Sample: null
            );
            var options = new ModelImportOptions(_commandId, [], "unknown", origin, [], By)
            {
                Columns = description.Columns,
            };
            return await call.Service<ModelImports>()
                .ImportAsync(model, upload, folder.NextFile(), options, CancellationToken.None);
        }
        finally
        {
            leases.ForEach(lease => lease.Dispose());
        }
    }

    /// <summary>Returns the ONNX file, then the files in its folder that may hold its weights, with paths relative to that folder.</summary>
    private List<TrackedFile> OnnxFiles(IReadOnlyList<TrackedFile> files, string onnxPath)
    {
        var onnx = files.FirstOrDefault(file => file.Path == onnxPath)
            ?? throw new InvalidInputException(
                $"{MlModelFile.Name} names the ONNX file '{onnxPath}', but the model has no such file. Log the model again."
            );
        var folder = onnxPath[..(onnxPath.LastIndexOf('/') + 1)];
        var parts = files
            .Where(file =>
                file != onnx
                && file.Path != MlModelFile.Name
                && file.Path.StartsWith(folder, StringComparison.Ordinal)
            )
            .Where(file => !NotWeights.Contains(Path.GetExtension(file.Path)))
            .Prepend(onnx)
            .Select(file => file with { Path = file.Path[folder.Length..] })
            .ToList();

        var limits = call.Context.Options;
        if (parts.Sum(part => part.Bytes) > limits.MaxModelBytes)
            throw RequestException.TooLarge(
                "The model",
                limits.MaxModelBytes,
                nameof(GatewayOptions.MaxModelBytes)
            );
        return parts.Count <= limits.MaxUploadFiles
            ? parts
            : throw new InvalidInputException(
                $"The model has {parts.Count} files, more than the limit of {limits.MaxUploadFiles} ({GatewayOptions.Section}:{nameof(limits.MaxUploadFiles)})."
            );
    }

    private ModelRegistration CopyOf(ModelVersionSnapshot original, string model)
    {
        // A version pins its dataset, which a project may only do with datasets that it can read.
        var keepsDataset =
            original.Lineage.Dataset is { } dataset
            && Projects.MayRead(Projects.OwnerOf(model), ResourceKind.Dataset, dataset.Name);
        return new()
        {
            CommandId = _commandId,
            Onnx = original.Onnx,
            Weights = original.Weights,
            Golden = original.Golden,
            Signature = original.Signature,
            Evaluations = original.Evaluations,
            Warnings = original.Warnings,
            Unbatched = original.Unbatched,
            RegisteredBy = By,
            Lineage = original.Lineage with
            {
                Source = $"copy of {original.Id}",
                Run = null,
                Attempt = null,
                Parent = null,
                // A bundle's drift reference describes training data, which a share does not include.
                Bundle =
                    Projects.OwnerOf(model) == Projects.OwnerOf(original.Id.Name)
                        ? original.Lineage.Bundle
                        : null,
                Dataset = keepsDataset ? original.Lineage.Dataset : null,
                OpenRows = keepsDataset ? original.Lineage.OpenRows : null,
                Seen = keepsDataset ? original.Lineage.Seen : null,
            },
        };
    }

    /// <summary>Adds the version to the tag that lists a logged model's versions, if the caller may change that model.</summary>
    private async Task LinkAsync(LoggedModel logged, string name, int version)
    {
        var experiment = await call.Scope.Store.FindExperimentAsync(
            logged.ExperimentId,
            call.Aborted
        );
        if (
            experiment is null
            || !Caller.Of(call.Context).Grant.Has(Permission.Train, experiment.Project)
        )
            return;

        var entry = $$"""{"name": {{JsonSerializer.Serialize(name)}}, "version": {{version}}}""";
        await call.Service<ILoggedModelStore>()
            .UpdateAsync(
                logged.Id,
                model =>
                    model with
                    {
                        Tags = model.Tags.SetItem(
                            VersionsTag,
                            model.Tags.GetValueOrDefault(VersionsTag) is ['[', '{', .., ']'] list
                                ? $"{list[..^1]}, {entry}]"
                                : $"[{entry}]"
                        ),
                    },
                call.Aborted
            );
    }
}
