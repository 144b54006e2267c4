using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Bundles;
using OrleansMl.Gateway.Datasets;

namespace OrleansMl.Gateway.Bundles;

/// <summary>
/// Writes and reads the bundle file: a ZIP archive of <c>bundle.json</c> and <c>files/SHA256</c>. The archive's comment, which is its
/// last 64 bytes, is the SHA-256 of all bytes before it. Entries are not compressed. Model files with tensors in
/// common are archived as parts.
/// </summary>
internal static class BundleArchive
{
    private const string ManifestName = "bundle.json";
    private const int ChecksumLength = 64;
    private const int BufferBytes = 1 << 20;

    private static readonly JsonSerializerOptions Strict = new(ContractsJson.Options)
    {
        RespectNullableAnnotations = true,
    };

    /// <summary>Writes a bundle and returns the SHA-256 of the whole file.</summary>
    public static async Task<ArtifactId> WriteAsync(
        string path,
        BundleManifest manifest,
        Func<ArtifactId, Task<Stream>> open,
        CancellationToken cancellationToken
    )
    {
        await using var file = File.Create(path);
        await using (
            var zip = await ZipArchive.CreateAsync(
                file,
                ZipArchiveMode.Create,
                leaveOpen: true,
                entryNameEncoding: null,
                cancellationToken
            )
        )
        {
            zip.Comment = new string('0', ChecksumLength);
            await using (
                var json = await CreateEntry(zip, ManifestName).OpenAsync(cancellationToken)
            )
                await JsonSerializer.SerializeAsync(
                    json,
                    manifest,
                    ContractsJson.Options,
                    cancellationToken
                );

            foreach (var id in manifest.GetArchivedFiles())
            {
                await using var content = await open(id);
                await using var entry = await CreateEntry(zip, $"files/{id}")
                    .OpenAsync(cancellationToken);
                await content.CopyToAsync(entry, cancellationToken);
            }
        }

        var checksum = await HashAsync(file, file.Length - ChecksumLength, cancellationToken);
        await file.WriteAsync(Encoding.ASCII.GetBytes(checksum.Hex), cancellationToken);
        return await HashAsync(file, file.Length, cancellationToken);
    }

    /// <summary>Verifies a bundle's checksums and unpacks its files into a spool folder.</summary>
    /// <param name="maxAssembledBytes">The limit for the total size of the files that are assembled from parts.</param>
    /// <exception cref="InvalidInputException">The bundle is damaged, or has another format.</exception>
    public static async Task<UnpackedBundle> UnpackAsync(
        string path,
        Spool spool,
        SpoolFolder folder,
        long maxAssembledBytes,
        CancellationToken cancellationToken
    )
    {
        await using var file = File.OpenRead(path);
        await RequireChecksumAsync(file, cancellationToken);
        var remaining = file.Length;

        try
        {
            await using var zip = await ZipArchive.CreateAsync(
                file,
                ZipArchiveMode.Read,
                leaveOpen: true,
                entryNameEncoding: null,
                cancellationToken
            );
            var manifest = ReadManifest(await ExtractAsync(zip, ManifestName));

            Dictionary<ArtifactId, string> paths = [];
            foreach (var id in manifest.GetArchivedFiles())
            {
                paths[id] = await ExtractAsync(zip, $"files/{id}");
                await using var content = File.OpenRead(paths[id]);
                if (await HashAsync(content, content.Length, cancellationToken) != id)
                    throw Invalid($"files/{id} does not match its SHA-256.");
            }

            spool.RequireSpace(MeasureAssembled(manifest, maxAssembledBytes));
            return await AssembleAsync(manifest, paths, folder, cancellationToken);
        }
        catch (Exception error) when (error is InvalidDataException or ArtifactCorruptException)
        {
            throw Invalid(error.Message);
        }

        async Task<string> ExtractAsync(ZipArchive zip, string name)
        {
            var entry = zip.GetEntry(name) ?? throw Invalid($"{name} is missing.");
            await using var content = await entry.OpenAsync(cancellationToken);
            var target = folder.NextFile();
            remaining -= await SpooledCopy.ToFileAsync(
                content,
                target,
                spool,
                remaining,
                () => Invalid("its entries are larger than the file."),
                cancellationToken
            );
            return target;
        }
    }

    /// <summary>Parses an unpacked JSON file.</summary>
    /// <exception cref="InvalidInputException">The file is too large or malformed.</exception>
    public static T ReadJson<T>(string path, string description)
    {
        try
        {
            return JsonSerializer.Deserialize<T>(ReadBytes(path, description), Strict)
                ?? throw Invalid($"{description} is empty.");
        }
        catch (JsonException error)
        {
            throw Invalid($"{description} cannot be read: {error.Message}");
        }
    }

    public static byte[] ReadBytes(string path, string description) =>
        new FileInfo(path).Length <= BundleManifest.MaxJsonBytes
            ? File.ReadAllBytes(path)
            : throw Invalid($"{description} exceeds {BundleManifest.MaxJsonBytes >> 20} MiB.");

    public static InvalidInputException Invalid(string reason) =>
        new($"The file is not a valid model bundle: {reason} Nothing was imported.");

    private static long MeasureAssembled(BundleManifest manifest, long limit)
    {
        long bytes = 0;
        foreach (var layout in manifest.Layouts ?? [])
        {
            if (layout.Bytes < 0 || layout.Bytes > limit - bytes)
                throw Invalid(
                    $"its model files exceed the limit of {limit:N0} bytes (Gateway:MaxModelBytes)."
                );
            bytes += layout.Bytes;
        }

        return bytes;
    }

    private static async Task<UnpackedBundle> AssembleAsync(
        BundleManifest manifest,
        Dictionary<ArtifactId, string> paths,
        SpoolFolder folder,
        CancellationToken cancellationToken
    )
    {
        foreach (var layout in manifest.Layouts ?? [])
        {
            var path = folder.NextFile();
            await using var target = File.Create(path);
            await layout.AssembleAsync(
                part => Task.FromResult<Stream>(File.OpenRead(paths[part])),
                target,
                cancellationToken
            );
            paths.TryAdd(layout.Id, path);
        }

        return new(manifest, manifest.GetFiles().ToDictionary(id => id, id => paths[id]));
    }

    private static BundleManifest ReadManifest(string path)
    {
        if (
            ReadJson<Header>(path, ManifestName).Format
            is not (BundleManifest.WholeFormat or BundleManifest.SplitFormat)
                and var format
        )
            throw Invalid(
                $"expected format {BundleManifest.WholeFormat} or {BundleManifest.SplitFormat}, got {format}. A newer format needs a newer release."
            );

        var manifest = ReadJson<BundleManifest>(path, ManifestName);
        if (manifest.Versions.Count is 0 or > BundleManifest.MaxVersions)
            throw Invalid(
                $"expected 1 to {BundleManifest.MaxVersions} versions, got {manifest.Versions.Count}."
            );
        if (
            manifest.Versions.Any(entry =>
                entry?.Version.Lineage.Bundle is null || entry.Reports.Contains(null)
            )
        )
            throw Invalid($"a version in {ManifestName} is incomplete.");
        if (
            manifest.Layouts is { } layouts
            && (
                layouts.Count > manifest.GetFiles().Count()
                || layouts.Any(layout => layout?.Parts is null || layout.Parts.Contains(null))
            )
        )
            throw Invalid($"the layouts in {ManifestName} do not fit its versions.");
        return manifest;
    }

    private static async Task RequireChecksumAsync(
        FileStream file,
        CancellationToken cancellationToken
    )
    {
        var actual = await HashAsync(file, file.Length - ChecksumLength, cancellationToken);
        var recorded = new byte[Math.Min(ChecksumLength, file.Length)];
        await file.ReadExactlyAsync(recorded, cancellationToken);
        if (!Ascii.Equals(recorded, actual.Hex))
            throw Invalid(
                "its checksum does not match, so it is damaged, truncated or another kind of file. Export the model again."
            );
    }

    // A fixed timestamp makes two exports of an unchanged version identical.
    private static ZipArchiveEntry CreateEntry(ZipArchive zip, string name)
    {
        var entry = zip.CreateEntry(name, CompressionLevel.NoCompression);
        entry.LastWriteTime = new DateTimeOffset(1980, 1, 1, 0, 0, 0, TimeSpan.Zero);
        return entry;
    }

    /// <summary>Hashes the first bytes of a file, and leaves its position after them.</summary>
    private static async Task<ArtifactId> HashAsync(
        FileStream file,
        long length,
        CancellationToken cancellationToken
    )
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var buffer = new byte[Math.Clamp(length, 0, BufferBytes)];
        file.Position = 0;
        while (file.Position < length)
        {
            var chunk = buffer.AsMemory(0, (int)Math.Min(buffer.Length, length - file.Position));
            await file.ReadExactlyAsync(chunk, cancellationToken);
            hash.AppendData(chunk.Span);
        }

        return ArtifactId.FromDigest(hash.GetHashAndReset());
    }

    private sealed record Header(int Format);
}
