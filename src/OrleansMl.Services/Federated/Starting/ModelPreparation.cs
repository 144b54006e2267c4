using System.IO.Enumeration;
using System.Text.Json;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Federated;
using OrleansMl.Core.Federated.Devices;
using OrleansMl.Core.Rounds.Strategies;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Trust;
using OrleansMl.Services.Federated.Combining;
using OrleansMl.Services.Federated.Rounds;
using OrleansMl.Services.Federated.Updates;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Training;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Safetensors;
using OrleansMl.Updates.Secure;

namespace OrleansMl.Services.Federated.Starting;

/// <summary>Reads a job's start: which tensors its devices share, the first weights, and whether later ones fit into the model file.</summary>
internal sealed class ModelPreparation(
    RoundFiles files,
    StartModel models,
    TrainingStarts starts,
    RoundEvaluation evaluation,
    IProjects projects,
    IOptions<DeviceOptions> devices
)
{
    private const int CopyBytes = 1 << 20;

    /// <summary>Reads it. The same start gives the same hashes.</summary>
    /// <exception cref="NotFoundException">There is no such version.</exception>
    /// <exception cref="InvalidInputException">It can't be trained by devices; the message says why.</exception>
    /// <exception cref="InvalidDataException">Its files don't fit each other.</exception>
    public async Task<PreparedModel> PrepareAsync(
        PreparationSpec ask,
        CancellationToken cancellationToken
    )
    {
        var spec = ask.Spec;
        RoundPrivacy.Check(spec);
        projects.Require(spec.Name, ResourceUses.Of(spec));
        var id =
            spec.Model.Start
            ?? throw new InvalidInputException($"Job '{ask.Job}' has no initial model version.");
        var version = await models.FindAsync(id, cancellationToken);
        if (version.Signature.Inputs.FirstOrDefault(input => input.Preprocessed) is { } raw)
            throw new InvalidInputException(
                $"The input '{raw.Name}' of {id} needs an image decoder or a pretrained encoder, which devices do not run. Start from a model whose inputs are numbers, vectors or pixels."
            );
        if (spec.Evaluation is { Dataset: not null } central)
            await evaluation.CheckAsync(version, central, cancellationToken);
        using var weights = await files.AcquireAsync(version.Weights!.Value, cancellationToken);
        var plan = await starts.FindPlanAsync(version, cancellationToken);
        if (plan?.Heads.Any(static head => head.Type is FeatureType.Representation) == true)
            throw new InvalidInputException(
                $"{id} outputs a representation (an embedding). Embedding models can be trained only in the cluster, not on devices. Start from a model that predicts a target."
            );
        if (plan?.Graph is not null)
            throw new InvalidInputException(
                $"{id} was fine-tuned from an imported ONNX graph, which devices cannot train. Start from a network that a training configuration describes."
            );
        if (HasTrainingRows(weights.Path))
            throw new InvalidInputException(
                $"{id} is or contains a kernel model. Kernel models are not sent to devices, because their weights contain training rows. Start from a neural network or a linear model."
            );
        var model = new DevicePlanModel
        {
            Tensors = ReadTensors(id, weights.Path, spec.Model.Personal),
            Network = plan is null ? null : DenseNetworks.TryOf(plan),
        };
        var one = RoundForm.LayoutOf(model);
        await models.CheckAsync(version, weights.Path, one, cancellationToken);
        var layout = ClusterTensors.Repeat(one, spec.Model.Clusters);
        model = model with { Tensors = [.. layout.Tensors.Select(Describe)] };
        if (spec.Secure is not null)
            SharedNoise.CheckRing(spec, layout.Elements);
        var sets = ServerStrategies.Create(spec.Strategy, spec.Work).Sums;
        CheckSize(spec, layout, sets);
        var (first, bytes) = (version.Weights.Value, new FileInfo(weights.Path).Length);
        if (sets > 1 || spec.Model.Clusters > 1)
        {
            using var folder = new RoundFolder();
            var path = folder.File("base.safetensors");
            await DedicatedThread.RunAsync(
                () =>
                {
                    if (sets > 1)
                        AddControl(weights.Path, one, path);
                    else
                        ClusterStarts.Write(
                            weights.Path,
                            one,
                            spec.Model.Clusters,
                            spec.Seed,
                            path
                        );
                    return true;
                },
                cancellationToken
            );
            var stored = await files.PutAsync(path, cancellationToken);
            (first, bytes) = (stored.Id, stored.Bytes);
        }
        await using var json = new MemoryStream();
        await JsonSerializer.SerializeAsync(
            json,
            model.Tensors,
            ContractsJson.Options,
            cancellationToken
        );
        return new PreparedModel
        {
            Start = id,
            Base = first,
            BaseBytes = bytes,
            Layout = (await files.PutAsync(json, cancellationToken)).Id,
            Model = model,
            Elements = layout.Elements,
        };
    }

    private static DeviceTensor Describe(ParameterSpec tensor) =>
        new() { Name = tensor.Name, Shape = tensor.Shape };

    /// <summary>Refuses a job whose updates no gateway would take.</summary>
    private void CheckSize(FederatedSpec spec, UpdateLayout layout, int sets)
    {
        var codec = UpdateCodecs.Create(
            new DeviceEncoding { Encoding = spec.Update.Encoding, Share = spec.Update.Share }
        );
        var bytes = sets * codec.Describe(layout).Sum(static array => array.Bytes);
        if (bytes > devices.Value.MaxUpdateBytes)
            throw new InvalidInputException(
                $"An update for '{spec.Name}' would be {bytes:N0} bytes, but gateways accept at most {devices.Value.MaxUpdateBytes:N0} ({DeviceOptions.Section}:{nameof(DeviceOptions.MaxUpdateBytes)}). Set 'update.encoding' to a more compact encoding"
                    + (
                        spec.Model.Clusters > 1
                            ? ", or train fewer models ('model.clusters')."
                            : "."
                    )
            );
    }

    private static List<DeviceTensor> ReadTensors(
        ModelVersionId id,
        string weights,
        IReadOnlyList<string> personal
    )
    {
        using var source = SafetensorsSource.Open(weights);
        var shared = source
            .Header.Entries.Where(entry =>
                entry.Type == SafetensorsType.F32
                && !entry.Name.StartsWith(ParameterNames.OptimizerPrefix, StringComparison.Ordinal)
                && !personal.Any(pattern =>
                    FileSystemName.MatchesSimpleExpression(pattern, entry.Name, ignoreCase: false)
                )
            )
            .Select(static entry => new DeviceTensor { Name = entry.Name, Shape = entry.Shape })
            .ToList();
        return shared.Count > 0
            ? shared
            : throw new InvalidInputException(
                $"All {source.Header.Entries.Count} tensors of {id} are marked as personal (kept on each device), so devices would have nothing to share. Remove some of these entries from 'personal': {string.Join(", ", personal)}."
            );
    }

    /// <summary>Reads the weights rather than the plan, because an ensemble has no plan but may have a kernel model as a member.</summary>
    private static bool HasTrainingRows(string weights)
    {
        using var source = SafetensorsSource.Open(weights);
        return source.Header.Entries.Any(entry =>
            entry.Name.EndsWith($".{ParameterNames.Centers}", StringComparison.Ordinal)
        );
    }

    /// <summary>The first weights with SCAFFOLD's control beside them, all 0.</summary>
    private static void AddControl(string weights, UpdateLayout layout, string path)
    {
        using var source = SafetensorsSource.Open(weights);
        using var target = SafetensorsTarget.Create(
            path,
            source
                .Header.Entries.Select(static e => (e.Name, e.Type, e.Shape))
                .Concat(
                    layout.Tensors.Select(static t =>
                        (UpdateFile.Prefix(1) + t.Name, SafetensorsType.F32, t.Shape)
                    )
                ),
            source.Header.Metadata
        );
        var buffer = new byte[CopyBytes];
        for (var i = 0; i < source.Header.Entries.Count; i++)
        {
            var (from, to) = (source.Header.Entries[i], target.Header.Entries[i]);
            for (long offset = 0; offset < from.End - from.Begin; offset += buffer.Length)
            {
                var part = buffer.AsSpan(
                    0,
                    (int)Math.Min(buffer.Length, from.End - from.Begin - offset)
                );
                source.Read(from, offset, part);
                target.Write(to, offset, part);
            }
        }
    }
}
