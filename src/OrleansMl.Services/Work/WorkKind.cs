using System.Reflection;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Code;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Security;
using OrleansMl.Core.Work;

namespace OrleansMl.Services.Work;

/// <summary>A registered task kind.</summary>
public abstract class WorkKind(string name, WorkKindRules options)
{
    public string Name => name;

    public WorkKindRules Options => options;

    public virtual WorkTraits Traits => WorkTraits.Default;

    /// <summary>Whether users may submit this kind, whose documents then declare their keys. Otherwise only silos can.</summary>
    public abstract bool IsOpen { get; }

    /// <summary>The top-level fields of its result; empty if they are not known before a run.</summary>
    public abstract IReadOnlyList<string> ResultFields { get; }

    /// <summary>Finds a task kind by name.</summary>
    /// <param name="fromOutside">Whether the caller is external and so limited to open kinds.</param>
    /// <exception cref="InvalidInputException">The kind is unknown; the message lists the open kinds.</exception>
    public static WorkKind Find(IEnumerable<WorkKind> kinds, string name, bool fromOutside) =>
        kinds.FirstOrDefault(kind => kind.Name == name && (kind.IsOpen || !fromOutside))
        ?? throw new InvalidInputException(
            $"kind: expected {string.Join(", ", kinds.Where(k => k.IsOpen).Select(k => k.Name).DefaultIfEmpty("a task kind that clients may submit (the silos have none)"))}, got '{name}'."
        );

    /// <exception cref="InvalidInputException">The document is invalid; the details locate each error.</exception>
    public abstract void Check(string document);

    /// <summary>Returns the document of a script or notebook; null for any other kind.</summary>
    public abstract CodeDocument? ReadCode(string document);

    /// <summary>Lists the resources that a document uses. The document is parsed when they are enumerated.</summary>
    /// <param name="document">The task's document.</param>
    /// <param name="inputs">Its resolved inputs; empty if they are not known yet.</param>
    public abstract IEnumerable<ResourceUse> GetUses(string document, IReadOnlyList<string> inputs);

    /// <summary>Resolves the inputs other than the document. Returns null if the kind declares none, in which case results are never reused.</summary>
    public abstract Task<IReadOnlyList<string>?> FindInputsAsync(
        IServiceProvider services,
        string document,
        CancellationToken cancellationToken
    );

    /// <inheritdoc cref="IAcceleratedWork{TDocument}.ChooseAcceleratorAsync"/>
    public virtual Task<string?> ChooseAcceleratorAsync(
        IServiceProvider services,
        string document,
        IReadOnlyList<string> inputs,
        CancellationToken cancellationToken
    ) => Task.FromResult<string?>(null);

    /// <summary>Checks that the resources referenced by an earlier JSON result still exist.</summary>
    public abstract Task<bool> IsReusableAsync(
        IServiceProvider services,
        string result,
        CancellationToken cancellationToken
    );

    /// <summary>Runs an attempt and returns the result as JSON.</summary>
    public abstract Task<string> RunAsync(
        IServiceProvider services,
        WorkStart start,
        IWorkLink link,
        CancellationToken stop
    );
}

internal sealed class WorkKind<TWork, TDocument, TResult>(string name, WorkKindRules options)
    : WorkKind(name, options)
    where TWork : class, IWork<TDocument, TResult>
    where TDocument : class
    where TResult : class
{
    private static readonly DocumentLimits Limits = new() { MaxDocumentBytes = 256 << 10 };

    public override WorkTraits Traits { get; } = TWork.Traits;

    public override bool IsOpen { get; } =
        typeof(TDocument).GetProperties().Any(p => p.IsDefined(typeof(KeyAttribute)));

    public override IReadOnlyList<string> ResultFields =>
        [
            .. ContractsJson
                .Options.GetTypeInfo<TResult>()
                .Properties.Select(property => property.Name),
        ];

    public override void Check(string document) => Read(document);

    public override CodeDocument? ReadCode(string document) =>
        typeof(TDocument).IsAssignableTo(typeof(CodeDocument))
            ? Read(document) as CodeDocument
            : null;

    public override IEnumerable<ResourceUse> GetUses(string document, IReadOnlyList<string> inputs)
    {
        if (Read(document) is not IUsesResources user)
            yield break;

        foreach (var use in user.GetUses().Concat(user.GetImplicitUses(inputs)))
            yield return use;
    }

    public override async Task<IReadOnlyList<string>?> FindInputsAsync(
        IServiceProvider services,
        string document,
        CancellationToken cancellationToken
    )
    {
        if (services.GetRequiredService<TWork>() is not IDerivedWork<TDocument, TResult> derived)
            return null;

        return await derived.FindInputsAsync(Read(document), cancellationToken);
    }

    public override async Task<string?> ChooseAcceleratorAsync(
        IServiceProvider services,
        string document,
        IReadOnlyList<string> inputs,
        CancellationToken cancellationToken
    ) =>
        typeof(TWork).IsAssignableTo(typeof(IAcceleratedWork<TDocument>))
            ? await (
                (IAcceleratedWork<TDocument>)services.GetRequiredService<TWork>()
            ).ChooseAcceleratorAsync(Read(document), inputs, cancellationToken)
            : null;

    public override async Task<bool> IsReusableAsync(
        IServiceProvider services,
        string result,
        CancellationToken cancellationToken
    ) =>
        services.GetRequiredService<TWork>() is IDerivedWork<TDocument, TResult> derived
        && await derived.IsReusableAsync(
            JsonSerializer.Deserialize<TResult>(result, ContractsJson.Options)!,
            cancellationToken
        );

    public override async Task<string> RunAsync(
        IServiceProvider services,
        WorkStart start,
        IWorkLink link,
        CancellationToken stop
    )
    {
        // A share may have been revoked since the task was submitted.
        services
            .GetRequiredService<IProjects>()
            .Require(start.Id, GetUses(start.Document, start.MadeOf));

        var work = services.GetRequiredService<TWork>();
        var time = services.GetRequiredService<TimeProvider>();
        var result = await work.RunAsync(
            new WorkContext<TDocument, TResult>(start, Read(start.Document), link, time, stop),
            stop
        );
        return JsonSerializer.Serialize(result, ContractsJson.Options);
    }

    private TDocument Read(string text)
    {
        if (!IsOpen)
            return JsonSerializer.Deserialize<TDocument>(text, ContractsJson.Options)!;
        return Document.TryRead(
            text,
            Limits,
            (TDocument read, DocumentParseContext _) => read,
            out var document,
            out var errors
        )
            ? document
            : throw DocumentError.ToException(Name, errors);
    }
}
