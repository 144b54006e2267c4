using System.Buffers;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Core.Events;
using OrleansMl.Core.Security;
using OrleansMl.Learners.Detection;
using OrleansMl.Learners.Keys;
using OrleansMl.Learners.Ranges;
using OrleansMl.Services.Serving.Prediction;
using OrleansMl.Updates.Values;

namespace OrleansMl.Learners.Control;

/// <inheritdoc cref="ILearnerKeys"/>
internal sealed class LearnerKeys(
    LearnerDirectory directory,
    KeyOwners owners,
    RangeServices services
) : ILearnerKeys
{
    private const int MaxNamedFields = 10;

    public static string DescribeIgnored(IReadOnlyCollection<string> fields) =>
        $"These fields are not used: {string.Join(", ", fields.Take(MaxNamedFields))}{(fields.Count > MaxNamedFields ? ", …" : ".")}";

    public async Task<KeySnapshot> GetAsync(
        GroupId learner,
        string key,
        CancellationToken cancellationToken
    )
    {
        var entry = await directory.GetAsync(learner, cancellationToken);
        key = ToKey(key, entry.Spec);
        var (view, _) = await owners.ReadAsync(
            entry,
            new(key, After: -1, WithState: true),
            cancellationToken
        );
        var state = KeyState.Read(view.State!);
        return RangeKeys.Describe(key, state.Events, state.Gain, view.Version) with
        {
            Recent = state.ListRecent(),
        };
    }

    public async Task<LearnResult> LearnAsync(
        GroupId learner,
        string key,
        string id,
        ReadOnlyMemory<byte> row,
        CancellationToken cancellationToken
    )
    {
        var entry = await directory.GetAsync(learner, cancellationToken);
        key = ToKey(key, entry.Spec);
        var wanted = await services.ResolveAsync(entry.Spec, cancellationToken);
        try
        {
            row = await CheckEventAsync(entry, wanted, key, row, cancellationToken);
        }
        catch (InvalidInputException) when (wanted is not null)
        {
            // The learner may have stayed on an earlier version.
            var (view, _) = await owners.ReadAsync(
                entry,
                new(key, After: -1, WithState: true),
                cancellationToken
            );
            row = await CheckEventAsync(entry, view.Version ?? wanted, key, row, cancellationToken);
        }

        var (receipt, state) = await PublishAsync(
            entry,
            new()
            {
                Id = id,
                Key = key,
                Data = row,
            },
            cancellationToken
        );
        var recent = state.ListRecent();
        var scored = recent.Find(each => each.Position == receipt.Position);
        if (
            scored is null
            && receipt is { Duplicate: false, Suppressed: false }
            && recent.TrueForAll(each => each.Position < receipt.Position)
        )
            throw new ConflictException(
                $"The event '{id}' is stored, but the key does not have it. It was rejected, or the key was reset meanwhile. List the dead letters: oml topic dead {learner.Topic} {learner.Name}"
            );
        return new()
        {
            Receipt = receipt,
            Events = state.Events,
            Event = scored,
        };
    }

    public async Task ResetAsync(
        GroupId learner,
        string key,
        string id,
        CancellationToken cancellationToken
    )
    {
        var entry = await directory.GetAsync(learner, cancellationToken);
        key = ToKey(key, entry.Spec);
        var data = JsonSerializer.SerializeToUtf8Bytes(
            KeyFields.Split(entry.Spec.Online.PerKey, key).ToDictionary()
        );
        await PublishAsync(
            entry,
            new()
            {
                Id = id,
                Key = key,
                Type = EventKeys.ResetType,
                Data = data,
            },
            cancellationToken
        );
    }

    public async ValueTask<KeyPredictions> PredictAsync(
        GroupId learner,
        string key,
        IReadOnlyList<ReadOnlyMemory<byte>> rows,
        bool explain,
        Func<InferenceRoute, InferenceRequest, ValueTask<InferenceResponse>>? run,
        CancellationToken cancellationToken
    )
    {
        if (rows is not { Count: > 0 and <= EventChecks.MaxBatch })
            throw new InvalidInputException(
                $"instances: expected 1 to {EventChecks.MaxBatch} rows, got {rows?.Count ?? 0}."
            );

        var cached = await directory.GetAsync(learner, cancellationToken);
        key = ToKey(key, cached.Spec);
        var (view, entry) = await owners.ReadAsync(
            cached,
            new(key, After: -1, WithState: false),
            cancellationToken
        );
        if (view.Version is null != entry.Spec.Model is null)
            throw new UnavailableException(
                $"The learner '{learner.Name}' is being changed. Try again."
            );

        // The owner's version is used, not the newest one, because the correction belongs to it.
        var binding = await entry.BindAsync(view.Version, services.Signatures, cancellationToken);
        KeyRows read;
        string? otherVersion = null;
        try
        {
            read = new(binding, key, rows, services);
        }
        catch (InvalidInputException) when (view.OtherVersions is { } others)
        {
            if (await ReadForAnyAsync(entry, others, key, rows, cancellationToken) is not { } other)
                throw;

            read = other;
            var lacking = binding.Model!.ListInputs().Except(read.Model!.ListInputs());
            otherVersion =
                $"Calls get {read.Model.Version} instead of version {view.Version}, which needs other inputs: {string.Join(", ", lacking.DefaultIfEmpty("the same names in other types or shapes"))}.";
            var query = new KeyQuery(key, After: -1, WithState: false)
            {
                Version = read.Model.Version.Version,
                Reason = otherVersion,
            };
            (view, entry) = await owners.ReadAsync(entry, query, cancellationToken);
        }

        var warnings = Warn(entry, view, read.Ignored, otherVersion);
        if (read.Model is not { } model)
            return new()
            {
                Predictions = Detect(view, binding.Rules!, read.Parsed, explain, warnings),
            };

        services.Projects.Require(learner.Topic, ResourceUses.Of(entry.Spec));
        var request = new InferenceRequest { Inputs = read.Inputs };
        var terms = model.Terms.Read(request.Inputs, rows.Count);
        var stage = new CorrectionStage(model, view, terms, explain, warnings);
        var route = await services.Models.RouteAsync(
            model.Call with
            {
                Grant = ChangeNotes.Grant,
            },
            cancellationToken
        );
        route = services.Models.WithCorrection(route, entry.Spec.Version, stage);
        var response = await (
            run?.Invoke(route, request)
            ?? services.Models.PredictAsync(route, request, cancellationToken)
        );
        response.Release();

        var predictions = stage.Predictions;
        foreach (var note in read.Unseen)
            predictions[note.Row] = predictions[note.Row] with
            {
                Warnings = (string[])
                    [
                        .. predictions[note.Row].Warnings ?? [],
                        note.IsImplausible
                            ? $"{note.DescribeUnseen()}."
                            : $"Training never saw '{note.Text}' in '{note.Column}'.",
                    ],
            };
        return new() { Predictions = predictions, PredictionId = response.PredictionId };
    }

    private static string ToKey(string? text, LearnerSpec spec)
    {
        var key = ValueText.ToKey(text ?? "");
        EventChecks.Text(key, 1, "key");
        return KeyFields.Join(
            Array.ConvertAll(KeyFields.Split(spec.Online.PerKey, key), part => part.Value)
        )!;
    }

    // An invalid row is rejected here, instead of becoming a dead letter.
    private async ValueTask<ReadOnlyMemory<byte>> CheckEventAsync(
        LearnerEntry entry,
        int? version,
        string key,
        ReadOnlyMemory<byte> row,
        CancellationToken cancellationToken
    )
    {
        var binding = await entry.BindAsync(version, services.Signatures, cancellationToken);
        row = binding.Reader.WithKey(row, key);
        var inputs = new ArrayBufferWriter<byte>();
        binding.Reader.ReadEvent(row.Span, inputs, services.Time.GetUtcNow());
        binding.Model?.ToTensors(services.Json, inputs, [Range.All]);
        return row;
    }

    private async Task<KeyRows?> ReadForAnyAsync(
        LearnerEntry entry,
        int[] versions,
        string key,
        IReadOnlyList<ReadOnlyMemory<byte>> rows,
        CancellationToken cancellationToken
    )
    {
        var route = await services.Routes.GetAsync(entry.Spec.Model!, cancellationToken);
        foreach (var version in versions.Where(route.Model.IsServable))
        {
            try
            {
                return new(
                    await entry.BindAsync(version, services.Signatures, cancellationToken),
                    key,
                    rows,
                    services
                );
            }
            catch (InvalidInputException)
            {
                // The caller gets the error of the learner's own version.
            }
        }
        return null;
    }

    private KeyPrediction[] Detect(
        KeyView view,
        DetectorRules rules,
        KeyRow[] rows,
        bool explain,
        string[]? warnings
    )
    {
        var detector = KeyState.Read(view.State!).Detector ?? new SeriesDetector();
        return Array.ConvertAll(rows, row =>
        {
            var time = (row.Time ?? services.Time.GetUtcNow()).ToUnixTimeMilliseconds();
            var verdict = detector.Score(time, row.Actual, rules);
            return new KeyPrediction
            {
                Value = verdict.Expected,
                Events = view.Events,
                Anomaly = new()
                {
                    Lower = verdict.Lower,
                    Upper = verdict.Upper,
                    Score = verdict.Score,
                    IsAnomaly = verdict.IsAnomaly,
                    IsStuck = verdict.IsStuck,
                    IsWarmingUp = verdict.IsWarmingUp,
                },
                Contributions =
                    explain && detector.Explain(time, rules) is var parts
                        ? new Dictionary<string, double>
                        {
                            ["level"] = parts.Level,
                            ["daily"] = parts.Daily,
                            ["weekly"] = parts.Weekly,
                        }
                        : null,
                Warnings = warnings,
            };
        });
    }

    private string[]? Warn(
        LearnerEntry entry,
        KeyView view,
        HashSet<string> ignored,
        string? otherVersion
    )
    {
        List<string> warnings = otherVersion is null ? [] : [otherVersion];
        if (entry.Group is { Paused: true, Lag: > 0 })
            warnings.Add(
                "The key may lack recent events and resets, because the learner is paused."
            );
        if (view.Behind > 0)
            warnings.Add(
                $"The key may lack events, because its partition has {view.Behind} events to replay."
            );
        if (directory.IsOutdated(entry))
            warnings.Add(
                "The key may lack recent events, because this silo cannot reach the database."
            );
        if (ignored.Count > 0)
            warnings.Add(DescribeIgnored(ignored));
        return warnings.Count == 0 ? null : [.. warnings];
    }

    // The topic is the write-ahead log, and puts this event in order with those that are published directly.
    private async Task<(EventReceipt, KeyState)> PublishAsync(
        LearnerEntry entry,
        EventMessage message,
        CancellationToken cancellationToken
    )
    {
        EventChecks.Text(message.Id, 1, "id");
        var topic = entry.Group.Topic;
        var key = message.Key!;
        var receipt = (await services.Log.PublishAsync(topic, [message], cancellationToken))[0];
        if (receipt.Suppressed)
            return (receipt, new());
        if (
            receipt.Duplicate
            && await services.Log.FindAsync(topic, message.Id, cancellationToken)
                is { Message: var first }
            && (first.Key != key || first.Type != message.Type)
        )
            throw new ConflictException(
                $"id: topic '{topic}' already has another event with the ID '{message.Id}'."
            );

        try
        {
            var after = receipt.Partition == entry.PartitionOf(key) ? receipt.Position : -1;
            var (view, _) = await owners.ReadAsync(
                entry,
                new(key, after, WithState: true),
                cancellationToken
            );
            return (receipt, KeyState.Read(view.State!));
        }
        catch (UnavailableException error)
        {
            throw new UnavailableException(
                $"The event '{message.Id}' is stored and will be learned. To wait for that, repeat the call with the same ID. {error.Message}",
                error
            );
        }
        catch (ConflictException error)
        {
            throw new ConflictException(
                $"The event '{message.Id}' is stored and will be learned. {error.Message}",
                error
            );
        }
    }
}
