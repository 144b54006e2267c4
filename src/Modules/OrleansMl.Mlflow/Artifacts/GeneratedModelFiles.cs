using System.Text;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Mlflow.Stores;

namespace OrleansMl.Mlflow.Artifacts;

/// <summary>Presents a version that was trained or imported in OrleansMl as the folder of an MLflow model.</summary>
internal static class GeneratedModelFiles
{
    public const string OnnxName = "model.onnx";

    private const string Loader = "orleansml_pyfunc";
    private const string LoaderPath = $"code/{Loader}.py";
    private const string SignatureName = "signature.json";
    private const string RequirementsName = "requirements.txt";
    private static readonly string[] Paths =
    [
        MlModelFile.Name,
        LoaderPath,
        OnnxName,
        RequirementsName,
        SignatureName,
    ];
    private static readonly byte[] LoaderCode = ReadLoader();

    public static async Task<IReadOnlyList<FolderEntry>> ListAsync(
        ModelVersionSnapshot version,
        string folder,
        IArtifactStore store,
        CancellationToken cancellationToken
    )
    {
        var onnxBytes = (await store.FindAsync(version.Onnx, cancellationToken))?.Bytes ?? 0;
        var prefix = folder.Length == 0 ? "" : $"{folder}/";
        return
        [
            .. Paths
                .Where(path => path.StartsWith(prefix, StringComparison.Ordinal))
                .Select(path =>
                    path[prefix.Length..].Split('/') is [var subfolder, _]
                        ? new FolderEntry(subfolder, null)
                        : new FolderEntry(
                            path[prefix.Length..],
                            FindText(version, path)?.Length ?? onnxBytes
                        )
                ),
        ];
    }

    /// <summary>Returns the content of any file but the ONNX file; null if there is no such file.</summary>
    public static byte[]? FindText(ModelVersionSnapshot version, string path) =>
        path switch
        {
            MlModelFile.Name => Encoding.UTF8.GetBytes(Describe(version)),
            LoaderPath => LoaderCode,
            RequirementsName => "onnx\nonnxruntime\npandas\n"u8.ToArray(),
            SignatureName => JsonSerializer.SerializeToUtf8Bytes(
                version.Signature,
                ContractsJson.Options
            ),
            _ => null,
        };

    private static string Describe(ModelVersionSnapshot version) =>
        $"""
            flavors:
              onnx:
                data: {OnnxName}
                providers: [CPUExecutionProvider]
              python_function:
                code: code
                data: {OnnxName}
                loader_module: {Loader}
            metadata:
              orleansml_version: '{version.Id}'
            utc_time_created: '{version.CreatedAt.UtcDateTime:yyyy-MM-dd HH:mm:ss.ffffff}'

            """;

    private static byte[] ReadLoader()
    {
        using var resource = typeof(GeneratedModelFiles).Assembly.GetManifestResourceStream(
            $"{Loader}.py"
        )!;
        var code = new byte[resource.Length];
        resource.ReadExactly(code);
        return code;
    }
}
