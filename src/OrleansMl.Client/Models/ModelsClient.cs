using System.Globalization;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Contracts.Serving.Watching;

namespace OrleansMl.Client.Models;

/// <summary>Manages the models, versions and aliases in the model registry.</summary>
public sealed partial class ModelsClient : IModelsClient
{
    private readonly GatewayTransport _transport;

    internal ModelsClient(GatewayTransport transport) => _transport = transport;

    /// <summary>Lists models, newest first.</summary>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    public IAsyncEnumerable<ModelSummary> ListAsync(
        int limit = int.MaxValue,
        CancellationToken cancellationToken = default
    ) => _transport.At("api/v1/models").ListAsync<ModelSummary>(limit, cancellationToken);

    /// <summary>Lists a model's versions, newest first.</summary>
    /// <exception cref="OrleansMlException">The model does not exist, or the cluster did not respond.</exception>
    public IAsyncEnumerable<ModelVersionSummary> VersionsAsync(
        string model,
        int limit = int.MaxValue,
        CancellationToken cancellationToken = default
    ) => Path(model).Add("versions").ListAsync<ModelVersionSummary>(limit, cancellationToken);

    /// <summary>Gets a model with its newest version, aliases and alias history.</summary>
    /// <exception cref="OrleansMlException">The model does not exist, or the cluster did not respond.</exception>
    public Task<ModelSnapshot> GetAsync(
        string model,
        CancellationToken cancellationToken = default
    ) => Path(model).GetAsync<ModelSnapshot>(cancellationToken);

    /// <summary>Gets a version with its signature, lineage and scores.</summary>
    /// <param name="model">The model.</param>
    /// <param name="reference">The version, given as a version number, an alias or <c>latest</c>.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">The version does not exist, or the cluster did not respond.</exception>
    public Task<ModelVersionSnapshot> GetVersionAsync(
        string model,
        string reference = "latest",
        CancellationToken cancellationToken = default
    ) => Version(model, reference).GetAsync<ModelVersionSnapshot>(cancellationToken);

    /// <summary>Gets whether a training run can start from a version, and the version's parameter groups.</summary>
    /// <param name="model">The model.</param>
    /// <param name="reference">The version, given as a version number, an alias or <c>latest</c>.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">The version does not exist, or the cluster did not respond.</exception>
    public Task<Trainability> GetTrainabilityAsync(
        string model,
        string reference = "latest",
        CancellationToken cancellationToken = default
    ) => Version(model, reference).Add("trainability").GetAsync<Trainability>(cancellationToken);

    /// <summary>
    /// Gets the scores of a model's versions, newest first. Every batch of rows appended to the dataset gets its own score, so you can compare
    /// performance on older and newer data.
    /// </summary>
    /// <param name="model">The model.</param>
    /// <param name="limit">The maximum number of versions, 1 to 200.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">The model does not exist, or the cluster did not respond.</exception>
    public Task<ModelHistory> GetHistoryAsync(
        string model,
        int limit = 30,
        CancellationToken cancellationToken = default
    ) => Path(model).Add("history").With("limit", limit).GetAsync<ModelHistory>(cancellationToken);

    /// <summary>Points an alias at a version atomically, and records the change in the alias history.</summary>
    /// <param name="model">The model.</param>
    /// <param name="alias">The name of a new or existing alias.</param>
    /// <param name="version">The version's number.</param>
    /// <param name="expected">
    /// Guards against concurrent changes: the move succeeds only if the alias still points to this version. Pass null to skip the check.
    /// Pass 0 to require that the alias does not exist yet.
    /// </param>
    /// <param name="reason">The reason for the move, which is recorded in the alias history.</param>
    /// <param name="force">Whether to move the alias even if a serving silo could not load the version.</param>
    /// <param name="cancellationToken">Cancels the wait for the response, but the alias may already have been moved.</param>
    /// <exception cref="OrleansMlException">
    /// The alias does not point to the expected version (<c>conflict</c>), the new version does not exist, or the cluster did not respond.
    /// </exception>
    public Task<ModelSnapshot> MoveAliasAsync(
        string model,
        string alias,
        int version,
        int? expected = null,
        string? reason = null,
        bool force = false,
        CancellationToken cancellationToken = default
    ) =>
        MoveAliasAsync(
            model,
            alias,
            new AliasMoveRequest
            {
                Version = version,
                Expected = expected,
                Reason = reason,
                Force = force,
            },
            cancellationToken
        );

    /// <summary>Removes an alias.</summary>
    /// <exception cref="OrleansMlException">
    /// The alias does not point to the expected version (<c>conflict</c>), the model does not exist, or the cluster did not respond.
    /// </exception>
    public Task<ModelSnapshot> RemoveAliasAsync(
        string model,
        string alias,
        int? expected = null,
        string? reason = null,
        CancellationToken cancellationToken = default
    ) =>
        Path(model)
            .Add("aliases", alias)
            .With("expected", expected)
            .With("reason", reason)
            .With("commandId", NewCommandId())
            .DeleteAsync<ModelSnapshot>(cancellationToken);

    /// <summary>Sets whether a model's versions need approval before they are served, and who can approve them.</summary>
    /// <exception cref="OrleansMlException">The model does not exist, or the cluster did not respond.</exception>
    public Task<ModelSnapshot> SetReviewAsync(
        string model,
        ReviewRules rules,
        CancellationToken cancellationToken = default
    ) =>
        Path(model)
            .Add("review")
            .PutAsync<ModelSnapshot>(GatewayContent.Json(rules), cancellationToken);

    /// <summary>Requests approval to make a version the model's <c>champion</c>. The champion is the version that is served by default.</summary>
    /// <exception cref="OrleansMlException">The version does not exist, or the cluster did not respond.</exception>
    public Task<ModelSnapshot> ProposeAsync(
        string model,
        string reference,
        string? reason = null,
        CancellationToken cancellationToken = default
    ) => ReviewAsync(model, reference, "propose", new() { Reason = reason }, cancellationToken);

    /// <summary>Approves a proposed version. By default, the method also points the alias <c>champion</c> at the version before returning.</summary>
    /// <param name="model">The model.</param>
    /// <param name="reference">The version, given as a version number, an alias or <c>latest</c>.</param>
    /// <param name="reason">The reason for the approval.</param>
    /// <param name="keepsAlias">True to approve the version without moving the alias <c>champion</c>. A canary rollout or a workflow can move it later.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">
    /// The caller is not allowed to review this version, or a reviewer has already made the opposite decision (<c>conflict</c>). The exception is
    /// also thrown if the version was not proposed or the cluster does not respond.
    /// </exception>
    public Task<ModelSnapshot> ApproveAsync(
        string model,
        string reference,
        string? reason = null,
        bool keepsAlias = false,
        CancellationToken cancellationToken = default
    ) =>
        ReviewAsync(
            model,
            reference,
            "approve",
            new() { Reason = reason, KeepsAlias = keepsAlias },
            cancellationToken
        );

    /// <summary>Declines a proposed version.</summary>
    /// <exception cref="OrleansMlException">
    /// The caller is not allowed to review this version, or a reviewer has already made the opposite decision (<c>conflict</c>). The exception is
    /// also thrown if the version was not proposed or the cluster does not respond.
    /// </exception>
    public Task<ModelSnapshot> DeclineAsync(
        string model,
        string reference,
        string? reason = null,
        CancellationToken cancellationToken = default
    ) => ReviewAsync(model, reference, "decline", new() { Reason = reason }, cancellationToken);

    /// <summary>Uploads an external ONNX file and registers it as a version. The model is loaded and run once before the method returns.</summary>
    /// <param name="model">The name of a new or existing model.</param>
    /// <param name="path">An ONNX file, a Hugging Face model folder, or <c>hf://ORG/REPO[@REVISION]</c>. The last two include the preprocessing.</param>
    /// <param name="options">Import options, such as class labels, external weight files and a sample request.</param>
    /// <param name="sent">Receives the number of bytes sent so far.</param>
    /// <param name="cancellationToken">Cancels the upload, but the version may already have been registered.</param>
    /// <exception cref="FileNotFoundException">A file does not exist.</exception>
    /// <exception cref="Contracts.InvalidInputException">The folder or repository has no ONNX file, or the repository does not exist.</exception>
    /// <exception cref="IOException">The download from the Hub failed.</exception>
    /// <exception cref="OrleansMlException">The file is not an ONNX model or can't be loaded (<c>invalid_input</c>), or the cluster did not respond.</exception>
    public Task<ModelVersionSnapshot> ImportAsync(
        string model,
        string path,
        ModelImportOptions? options = null,
        IProgress<long>? sent = null,
        CancellationToken cancellationToken = default
    )
    {
        options ??= new ModelImportOptions();
        if (path.StartsWith(HuggingFaceHub.Scheme, StringComparison.Ordinal))
            return HubImport.RunAsync(
                path,
                options,
                _transport,
                ImportFolderAsync,
                cancellationToken
            );

        var upload = new ModelUploadContent(path, options, sent);
        var target = Path(model).Add("import");
        foreach (var input in options.Missing)
            target.With("missing", input);
        target
            .With("task", options.Task)
            .With("target", options.Target)
            .With("positiveClass", options.PositiveClass)
            .With("dataset", options.Dataset)
            .With("source", options.Source ?? new DirectoryInfo(path).Name)
            .With("commandId", options.CommandId ?? NewCommandId());
        return _transport.SendAsync<ModelVersionSnapshot>(
            target.Call(HttpMethod.Post) with
            {
                Transfer = true,
                Content = upload.Body,
            },
            cancellationToken
        );

        Task<ModelVersionSnapshot> ImportFolderAsync(string folder, ModelImportOptions named) =>
            ImportAsync(model, folder, named, sent, cancellationToken);
    }

    /// <summary>Downloads a version's file. The target file is written atomically, after its SHA-256 is verified.</summary>
    /// <param name="model">The model.</param>
    /// <param name="reference">The version, given as a version number, an alias or <c>latest</c>.</param>
    /// <param name="file">The file to download.</param>
    /// <param name="path">The path to write to. An existing file at the path is replaced.</param>
    /// <param name="cancellationToken">Cancels the download.</param>
    /// <returns>The file's size in bytes.</returns>
    /// <exception cref="OrleansMlException">The version or file does not exist, the download's checksum is wrong, or the cluster did not respond.</exception>
    /// <exception cref="IOException">The target file can't be written.</exception>
    public Task<long> DownloadAsync(
        string model,
        string reference,
        ModelFile file,
        string path,
        CancellationToken cancellationToken = default
    )
    {
        var call = Version(model, reference)
            .Add(file == ModelFile.Weights ? "weights" : "onnx")
            .With("original", file == ModelFile.Original ? "true" : null)
            .Get() with
        {
            Accept = "application/octet-stream",
        };
        return new FileDownload(_transport, call, path).RunAsync(cancellationToken);
    }

    /// <summary>Downloads a version's LoRA adapter in PEFT's format, as <c>adapter_config.json</c> and <c>adapter_model.safetensors</c>.</summary>
    /// <param name="model">The model.</param>
    /// <param name="reference">The version, given as a version number, an alias or <c>latest</c>.</param>
    /// <param name="folder">The folder to write to, which is created if it is missing.</param>
    /// <param name="baseVersion">The ancestor that the adapter applies to; null for the imported model.</param>
    /// <param name="cancellationToken">Cancels the download.</param>
    /// <returns>The size of both files in bytes.</returns>
    /// <exception cref="OrleansMlException">The version does not exist, the format cannot express its changes, or the cluster did not respond.</exception>
    /// <exception cref="IOException">The files can't be written.</exception>
    public async Task<long> DownloadAdapterAsync(
        string model,
        string reference,
        string folder,
        ModelVersionId? baseVersion = null,
        CancellationToken cancellationToken = default
    )
    {
        // An alias may move between the two downloads.
        var version = await GetVersionAsync(model, reference, cancellationToken)
            .ConfigureAwait(false);
        var number = version.Id.Version.ToString(CultureInfo.InvariantCulture);
        Directory.CreateDirectory(folder);

        var bytes = 0L;
        foreach (var file in (string[])["adapter_model.safetensors", "adapter_config.json"])
        {
            var call = Version(model, number).Add("adapter", file).With("base", baseVersion).Get();
            bytes += await new FileDownload(_transport, call, System.IO.Path.Combine(folder, file))
                .RunAsync(cancellationToken)
                .ConfigureAwait(false);
        }

        return bytes;
    }

    /// <summary>Gets a model's serving policy.</summary>
    /// <exception cref="OrleansMlException">The model does not exist, or the cluster did not respond.</exception>
    public Task<ServingPolicySnapshot> GetServingAsync(
        string model,
        CancellationToken cancellationToken = default
    ) => Path(model).Add("serving").GetAsync<ServingPolicySnapshot>(cancellationToken);

    /// <summary>
    /// Replaces a model's entire serving policy. If the new policy routes traffic to additional versions, they are loaded on every serving silo before the policy takes effect.
    /// </summary>
    /// <param name="model">The model.</param>
    /// <param name="policy">The new policy.</param>
    /// <param name="expected">
    /// Guards against concurrent edits: the change succeeds only if the stored policy is still at this revision. Pass null to skip the
    /// check.
    /// </param>
    /// <param name="force">Whether to change the policy even if a serving silo could not load a version.</param>
    /// <param name="cancellationToken">Cancels the wait for the response, but the policy may already have been changed.</param>
    /// <exception cref="OrleansMlException">
    /// The error code is <c>invalid_input</c> if the policy is invalid. The error code is <c>conflict</c> if the policy's current revision
    /// is not the expected one, or if a silo can't serve a version. The exception is also thrown if the model does not exist or the cluster
    /// does not respond.
    /// </exception>
    public Task<ServingPolicySnapshot> SetServingAsync(
        string model,
        ServingPolicy policy,
        long? expected = null,
        bool force = false,
        CancellationToken cancellationToken = default
    ) =>
        Path(model)
            .Add("serving")
            .PutAsync<ServingPolicySnapshot>(
                GatewayContent.Json(
                    new ServingPolicyRequest
                    {
                        Policy = policy,
                        Expected = expected,
                        Force = force,
                        CommandId = NewCommandId(),
                    }
                ),
                cancellationToken
            );

    /// <summary>
    /// Gets a model's traffic statistics by version. The result also includes shadow versions, the canary rollout and past rollout
    /// decisions.
    /// </summary>
    /// <exception cref="OrleansMlException">The model does not exist, or the cluster did not respond.</exception>
    public Task<TrafficSnapshot> GetTrafficAsync(
        string model,
        CancellationToken cancellationToken = default
    ) => Path(model).Add("traffic").GetAsync<TrafficSnapshot>(cancellationToken);

    /// <summary>Compares two versions by their traffic statistics.</summary>
    /// <param name="model">The model.</param>
    /// <param name="baseline">
    /// The baseline version. During a canary rollout, the default is the version being replaced. Without a canary rollout, the default baseline
    /// is the lowest-numbered version that has traffic.
    /// </param>
    /// <param name="candidate">
    /// The candidate version. During a canary rollout, the default is the version being rolled out. Without a canary rollout, the default
    /// candidate is the highest-numbered version that has traffic.
    /// </param>
    /// <param name="confidence">The confidence level of the comparison, from 0.5 to 0.9999.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">The model does not exist, the versions to compare have no traffic, or the cluster did not respond.</exception>
    public Task<VersionComparison> CompareTrafficAsync(
        string model,
        int? baseline = null,
        int? candidate = null,
        double confidence = 0.95,
        CancellationToken cancellationToken = default
    ) =>
        ComparisonPath(model, baseline, candidate, confidence)
            .GetAsync<VersionComparison>(cancellationToken);

    /// <summary>Like <see cref="CompareTrafficAsync"/>, but for the current experiment or one of the last 10 that ended, selected by its number.</summary>
    /// <exception cref="OrleansMlException">The experiment's results are not stored, the versions to compare have no traffic, or the cluster did not respond.</exception>
    public Task<VersionComparison> CompareTrafficExperimentAsync(
        string model,
        long experiment,
        int? baseline = null,
        int? candidate = null,
        double confidence = 0.95,
        CancellationToken cancellationToken = default
    ) =>
        ComparisonPath(model, baseline, candidate, confidence)
            .With("experiment", experiment)
            .GetAsync<VersionComparison>(cancellationToken);

    /// <summary>Advances, promotes or rolls back a model's canary rollout.</summary>
    /// <exception cref="OrleansMlException">No canary rollout is in progress (<c>conflict</c>), the model does not exist, or the cluster did not respond.</exception>
    public Task<TrafficSnapshot> MoveCanaryAsync(
        string model,
        CanaryAction action,
        string? reason = null,
        CancellationToken cancellationToken = default
    ) =>
        MoveCanaryAsync(
            model,
            new CanaryActionRequest { Action = action, Reason = reason },
            cancellationToken
        );

    /// <summary>Reports the actual outcomes of 1 to 1,000 predictions. Each outcome is counted only once per prediction ID.</summary>
    /// <exception cref="OrleansMlException">
    /// A feedback item is invalid (<c>invalid_input</c>), in which case no item is counted. The exception is also thrown if the model's
    /// serving policy has no <c>traffic</c> section (<c>conflict</c>) or the cluster does not respond.
    /// </exception>
    public Task<FeedbackResult> SendFeedbackAsync(
        string model,
        IReadOnlyList<OutcomeReport> outcomes,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(outcomes);
        var time = _transport.Options.TimeProvider;
        return SendWithoutNewIdsAsync(
            model,
            [.. outcomes.Select(outcome => ReportIds.Assign(outcome, time))],
            cancellationToken
        );
    }

    /// <summary>Reports outcomes that may have been sent in an earlier call, which a new ID would make those of their keys' next cases.</summary>
    internal Task<FeedbackResult> SendWithoutNewIdsAsync(
        string model,
        IReadOnlyList<OutcomeReport> outcomes,
        CancellationToken cancellationToken
    ) =>
        Path(model)
            .Add("feedback")
            .PostAsync<FeedbackResult>(
                GatewayContent.Json(new FeedbackRequest { Outcomes = outcomes }),
                cancellationToken
            );

    /// <summary>Gets monitoring statistics that compare each version's live traffic with its training data.</summary>
    /// <exception cref="OrleansMlException">The model does not exist or is not monitored, or the cluster did not respond.</exception>
    public Task<WatchSnapshot> GetWatchAsync(
        string model,
        CancellationToken cancellationToken = default
    ) => Path(model).Add("watch").GetAsync<WatchSnapshot>(cancellationToken);

    /// <summary>Gets a model's active and recently cleared alerts, newest first.</summary>
    /// <exception cref="OrleansMlException">The model does not exist, or the cluster did not respond.</exception>
    public Task<IReadOnlyList<AlertSnapshot>> GetAlertsAsync(
        string model,
        CancellationToken cancellationToken = default
    ) => Path(model).Add("alerts").GetAsync<IReadOnlyList<AlertSnapshot>>(cancellationToken);

    private Task<ModelSnapshot> ReviewAsync(
        string model,
        string reference,
        string what,
        ProposalRequest ask,
        CancellationToken cancellationToken
    ) =>
        Version(model, reference)
            .Add(what)
            .PostAsync<ModelSnapshot>(GatewayContent.Json(ask), cancellationToken);

    private GatewayPath Path(string model) => _transport.At("api/v1/models").Add(model);

    private GatewayPath Version(string model, string reference) =>
        Path(model).Add("versions", reference);

    private GatewayPath ComparisonPath(
        string model,
        int? baseline,
        int? candidate,
        double confidence
    ) =>
        Path(model)
            .Add("traffic", "comparison")
            .With("baseline", baseline)
            .With("candidate", candidate)
            .With("confidence", confidence.ToString(CultureInfo.InvariantCulture));
}
