using OrleansMl.Client.Federated;
using OrleansMl.Contracts.Federated;
using OrleansMl.Devices.Files;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Devices.Models;

/// <summary>One model of a cached weights file.</summary>
internal sealed class ModelWeights
{
    private readonly byte[] _initial;

    public ModelWeights(
        FileCache cache,
        CurrentModel model,
        DeviceManifest manifest,
        int cluster = 0
    )
    {
        var file = SafetensorsFile.Read(cache.PathOf(model.Weights));
        var shared = ClusterTensors.One(RoundFile.LayoutOf(model.Model), model.Clusters);
        var layout = model.Clusters > 1 ? shared : RoundFile.AddPersonal(shared, file);

        File = model.Weights;
        Cluster = cluster;
        SharedLength = (int)shared.Elements;
        All = new DeviceWeights(
            layout,
            RoundFile.Read(file, layout, ClusterTensors.Prefix(cluster))
        );
        Personal = new PersonalWeights(All, model.Model, manifest.Targets);
        _initial = Personal.ToBytes();
    }

    public DeviceFile File { get; }

    public int Cluster { get; }

    public int SharedLength { get; }

    public DeviceWeights All { get; }

    public PersonalWeights Personal { get; }

    /// <summary>Restores the file's personal tensors, because the device's own may have been erased.</summary>
    public void Reset() => Personal.Load(_initial);
}
