using System.Text.Json;
using OrleansMl.Client.Federated;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Devices.Files;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Devices.Models;

/// <summary>Reads the file that <c>oml model devices export</c> writes.</summary>
internal static class BundledModel
{
    /// <summary>Copies the version's files into the cache.</summary>
    /// <exception cref="InvalidDataException">The file is damaged, or holds another model.</exception>
    public static async Task<AliasedModel> ImportAsync(
        Func<Stream> open,
        string name,
        FileCache cache,
        CancellationToken cancellationToken
    )
    {
        using var content = new MemoryStream();
        await using (var source = open())
            await source.CopyToAsync(content, cancellationToken);

        try
        {
            var bundle = SafetensorsFile.Read(content.ToArray());
            var version = Describe(bundle, name);
            foreach (var tensor in bundle.Tensors)
            {
                var file = new DeviceFile
                {
                    Sha256 = ArtifactId.Of(tensor.Data.Span),
                    Bytes = tensor.Data.Length,
                };
                if (file.Sha256.Hex != tensor.Name)
                    throw new InvalidDataException(
                        $"expected a file with the SHA-256 {tensor.Name}, got {file.Sha256}."
                    );
                if (!await cache.ContainsAsync(file, cancellationToken))
                    await cache.AddAsync(file, tensor.Data, cancellationToken);
            }
            return version;
        }
        catch (Exception error) when (error is InvalidDataException or JsonException)
        {
            throw new InvalidDataException(
                $"The bundled model cannot be used: {error.Message}",
                error
            );
        }
    }

    private static AliasedModel Describe(SafetensorsFile bundle, string name)
    {
        var format = bundle.Metadata.GetValueOrDefault(AliasedModel.FormatKey);
        if (format != AliasedModel.FileFormat)
            throw new InvalidDataException(
                $"expected the format {AliasedModel.FileFormat}, got '{format}'."
            );

        var version = JsonSerializer.Deserialize(
            bundle.Metadata[AliasedModel.ModelKey],
            DeviceJson.Default.AliasedModel
        )!;
        return $"{version.Name}@{version.Alias}" == name
            ? version
            : throw new InvalidDataException(
                $"expected the model '{name}', got '{version.Name}@{version.Alias}'."
            );
    }
}
