using System.Runtime.InteropServices;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Engines.Torch.Models;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Engines.Torch.Distributed;

/// <summary>A network's arrays, flattened for exchange between slots.</summary>
internal sealed class ExchangedWeights(NetworkParameters parameters, WorkersConfig config)
{
    /// <summary>The metadata key for the number of examples behind an update.</summary>
    public const string ExamplesKey = "examples";

    /// <summary>The metadata key of the sender's place in a change's file.</summary>
    public const string PlaceKey = "place";

    /// <summary>The arrays' names and shapes.</summary>
    public UpdateLayout Layout { get; } =
        UpdateLayout.Of([.. parameters.All.Select(parameter => parameter.Spec)]);

    /// <summary>The codec for updates.</summary>
    public IUpdateCodec Codec { get; } = CodecOf(config);

    public static IUpdateCodec CodecOf(WorkersConfig config) =>
        UpdateCodecs.Create(
            new DeviceEncoding
            {
                Encoding = Enum.Parse<UpdateEncoding>(config.Encoding, ignoreCase: true),
                Share = 1,
            }
        );

    /// <summary>Returns a flat copy of the weights.</summary>
    public float[] Read()
    {
        var all = new float[Layout.Elements];
        var place = 0;
        foreach (var parameter in parameters.All)
        {
            var values = parameter.ToArray();
            values.CopyTo(all, place);
            place += values.Length;
        }
        return all;
    }

    /// <summary>Overwrites the weights.</summary>
    public void Write(ReadOnlySpan<float> values)
    {
        foreach (var parameter in parameters.All)
        {
            var length = (int)parameter.Spec.Elements;
            parameter.Set(values[..length]);
            values = values[length..];
        }
    }

    /// <summary>Saves flat weights to a file.</summary>
    public void Save(string path, ReadOnlySpan<float> values)
    {
        var tensors = new List<SafetensorsTensor>();
        foreach (var spec in Layout.Tensors)
        {
            tensors.Add(SafetensorsTensor.Of(spec.Name, spec.Shape, values[..(int)spec.Elements]));
            values = values[(int)spec.Elements..];
        }
        Write(path, new SafetensorsFile(tensors, Unique()));
    }

    /// <summary>Loads flat weights from a file.</summary>
    public float[] Load(string path)
    {
        var file = SafetensorsFile.Read(path);
        var all = new float[Layout.Elements];
        var place = 0;
        foreach (var spec in Layout.Tensors)
        {
            file.Get(spec.Name).AsSingles().CopyTo(all.AsSpan(place));
            place += (int)spec.Elements;
        }
        return all;
    }

    /// <summary>Writes a file with unique content, so that its consumer may delete it. No flush is needed, since it is never read after a power loss.</summary>
    public static void Write(string path, SafetensorsFile file)
    {
        using var stream = File.Create(path);
        SafetensorsWriter.Write(stream, file);
    }

    /// <summary>Returns metadata that makes a file's content unique.</summary>
    public static Dictionary<string, string> Unique() => new() { ["id"] = $"{Guid.NewGuid():N}" };
}
