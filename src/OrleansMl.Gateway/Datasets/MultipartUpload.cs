using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Net.Http.Headers;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Gateway.Operations;
using OrleansMl.Services.Operations;

namespace OrleansMl.Gateway.Datasets;

/// <summary>Streams a multipart body's files to the artifact store, so that the import survives the loss of this silo.</summary>
internal static class MultipartUpload
{
    private const string OptionsField = "options";

    // The files that are still on their way to the store while the next one is received.
    private const int MaxSaving = 2;

    // Allowance for part headers, boundaries and options.
    private const long Overhead = 8L << 20;

    public static Task<ImportSpec> ReadAsync(
        string dataset,
        HttpContext context,
        IArtifactStore store,
        Spool spool,
        GatewayOptions limits
    ) =>
        ReadAsync(
            dataset,
            context,
            async (name, content) =>
                new ImportFile(
                    name,
                    (await store.PutAsync(content, context.RequestAborted)).Id,
                    null
                ),
            spool,
            limits
        );

    /// <summary>Like the other overload, but writes the files to a temporary folder, for a dry run.</summary>
    public static Task<ImportSpec> ReadAsync(
        string dataset,
        HttpContext context,
        SpoolFolder folder,
        Spool spool,
        GatewayOptions limits
    ) =>
        ReadAsync(
            dataset,
            context,
            async (name, content) =>
            {
                var path = folder.NextFile();
                await using var file = File.Create(path);
                await content.CopyToAsync(file, context.RequestAborted);
                return new ImportFile(name, null, path);
            },
            spool,
            limits
        );

    private static async Task<ImportSpec> ReadAsync(
        string dataset,
        HttpContext context,
        Func<string, Stream, Task<ImportFile>> save,
        Spool spool,
        GatewayOptions limits
    )
    {
        var request = context.Request;
        if (request.ContentLength > limits.MaxUploadBytes + Overhead)
            throw TooLarge(limits);
        RequestBodies.LiftServerLimit(context);
        spool.RequireSpace(request.ContentLength ?? 0);
        var files = new List<Task<ImportFile>>();
        DatasetImportOptions? options = null;
        var fields = new List<(string Key, string Value)>();
        long total = 0;
        await using var saving = new OverlappedTasks(MaxSaving);
        await MultipartParts.ReadAsync(context, ReadPartAsync);
        if (files.Count == 0)
            throw RequestException.Invalid(
                "The upload contains no files. Send each file as a multipart part with a filename."
            );
        options = ImportKeys.With(options ?? new DatasetImportOptions(), request.Query);
        foreach (var (key, value) in fields)
            options = ImportKeys.With(options, key, value) ?? options;
        return new ImportSpec
        {
            Dataset = dataset,
            Files = await Task.WhenAll(files),
            Options = options,
        };

        async Task ReadPartAsync(
            MultipartSection section,
            ContentDispositionHeaderValue? disposition
        )
        {
            if (disposition is not null && disposition.IsFileDisposition())
            {
                if (files.Count == limits.MaxUploadFiles)
                    throw RequestException.Invalid(
                        $"The upload exceeds the limit of {limits.MaxUploadFiles} files ({GatewayOptions.Section}:{nameof(limits.MaxUploadFiles)})."
                    );
                var upload = new UploadStream(
                    section.Body,
                    spool,
                    limits.MaxUploadBytes - total,
                    () => TooLarge(limits)
                );
                files.Add(save(MultipartParts.PartitionedName(disposition), upload));
                await await Task.WhenAny(files[^1], upload.Ended);
                await saving.AddAsync(files[^1]);
                total += upload.Position;
            }
            else if (
                disposition?.Name.Value is { } name
                && MultipartParts.Unquote(name) == OptionsField
            )
            {
                if (options is not null)
                    throw RequestException.Invalid($"The field '{OptionsField}' was given twice.");
                options = await ReadOptionsAsync(section, limits, context.RequestAborted);
            }
            else
            {
                var key = MultipartParts.Unquote(disposition?.Name.Value ?? "");
                // Check the key before reading the value: a file sent without a filename may be large.
                if (ImportKeys.IsKey(key))
                    fields.Add((key, await ReadTextAsync(section, limits, context.RequestAborted)));
                else
                    throw RequestException.Invalid(
                        $"The part '{key}' has no filename. Send each file with a filename. Any other part must be named '{OptionsField}' or one of {string.Join(", ", ImportKeys.Names)}."
                    );
            }
        }
    }

    private static async Task<DatasetImportOptions> ReadOptionsAsync(
        MultipartSection section,
        GatewayOptions limits,
        CancellationToken cancellationToken
    )
    {
        var json = await MultipartParts.ReadSmallAsync(
            section,
            OptionsField,
            limits,
            cancellationToken
        );
        try
        {
            return DocumentJson.Read<DatasetImportOptions>(json) ?? new DatasetImportOptions();
        }
        catch (JsonException e)
        {
            throw RequestException.Invalid(
                $"The field '{OptionsField}' is invalid at {e.Path ?? "its start"}: {e.Message}"
            );
        }
    }

    private static async Task<string> ReadTextAsync(
        MultipartSection section,
        GatewayOptions limits,
        CancellationToken cancellationToken
    )
    {
        var text = await MultipartParts.ReadSmallAsync(section, "text", limits, cancellationToken);
        return DocumentText.Read(text, "form field");
    }

    private static RequestException TooLarge(GatewayOptions limits) =>
        RequestException.TooLarge(
            "The upload",
            limits.MaxUploadBytes,
            nameof(limits.MaxUploadBytes)
        );
}
