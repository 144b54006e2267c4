using OrleansMl.Client;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Code;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Cli.Code;

/// <summary>
/// Prepares the JSON serializer on another core while the command line is parsed. That is about a third of the code that must be
/// compiled before a task is submitted, and the start of <c>oml</c> takes as long as a short notebook.
/// </summary>
internal static class SerializerWarmUp
{
    public static void StartFor(string[] arguments)
    {
        if (arguments is not ["notebook" or "script", "run", ..])
            return;

        _ = Task.Run(() =>
        {
            ResponseJson.Options.GetTypeInfo<CodeUpload>();
            ResponseJson.Options.GetTypeInfo<WorkSnapshot>();
        });
    }
}
