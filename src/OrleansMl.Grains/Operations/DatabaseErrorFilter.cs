using System.Data.Common;
using Orleans.Serialization;
using OrleansMl.Contracts;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Operations;

namespace OrleansMl.Grains.Operations;

/// <summary>Lets a database driver's error leave OrleansMl's grains as an <see cref="UnavailableException"/>, which every caller knows.</summary>
internal sealed class DatabaseErrorFilter(OwnAssemblies own) : IIncomingGrainCallFilter
{
    /// <summary>Orleans replaces an exception from any other namespace than System, Microsoft and Azure with a <c>CodecNotFoundException</c>.</summary>
    public static void AllowOwnExceptions(ExceptionSerializationOptions options) =>
        options.SupportedNamespacePrefixes.UnionWith([
            nameof(OrleansMl),
            "Npgsql",
            "Polly",
            "Amazon",
            "MySqlConnector",
            "YamlDotNet",
            "ParquetSharp",
            "Google.Protobuf",
        ]);

    public Task Invoke(IIncomingGrainCallContext context)
    {
        var running = context.Invoke();
        return
            running.IsCompletedSuccessfully
            || !own.Contains(context.TargetContext.GrainInstance?.GetType())
            ? running
            : TranslateAsync(running);
    }

    private static async Task TranslateAsync(Task running)
    {
        try
        {
            await running;
        }
        catch (DbException error) when (DiskSpace.FindFull(error) is null)
        {
            throw new UnavailableException(
                "Part of the cluster or its database is unavailable. Retry the request. If you sent a command ID, use the same one. If the error persists, see GET /health.",
                error
            );
        }
    }
}
