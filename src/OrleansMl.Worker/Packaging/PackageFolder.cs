using System.Security.Cryptography;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Engines.Torch.Export;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Worker.Packaging;

/// <summary>Stores a package's files under their hashes, as a device's cache does.</summary>
internal sealed class PackageFolder(string folder)
{
    /// <summary>The path of a file that has no hash yet, or needs none.</summary>
    public string DraftPath { get; } =
        Path.Combine(Directory.CreateDirectory(folder).FullName, "draft");

    /// <summary>Stores what a function writes.</summary>
    public DeviceFile Store(Action<Stream> write)
    {
        using (var stream = File.Create(DraftPath))
            write(stream);
        return KeepDraft();
    }

    /// <summary>Stores a weights file.</summary>
    public DeviceFile Store(IEnumerable<NamedParameter> tensors)
    {
        new SafetensorsFile(
            [
                .. tensors.Select(tensor =>
                    SafetensorsTensor.Of(tensor.Name, tensor.Shape, tensor.Values.Span)
                ),
            ],
            new Dictionary<string, string> { ["format"] = "pt" }
        ).Write(DraftPath);
        return KeepDraft();
    }

    private DeviceFile KeepDraft()
    {
        DeviceFile file;
        using (var stream = File.OpenRead(DraftPath))
            file = new()
            {
                Sha256 = ArtifactId.FromDigest(SHA256.HashData(stream)),
                Bytes = stream.Length,
            };

        File.Move(DraftPath, Path.Combine(folder, file.Sha256.Hex), overwrite: true);
        return file;
    }
}
