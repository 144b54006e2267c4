namespace OrleansMl.Cli.Work;

/// <summary>Prints the result of a task. <see cref="ResultTextAttribute{TText, TResult}"/> assigns it to a kind.</summary>
internal interface IResultText<TResult>
{
    static abstract void Show(CliSession session, TResult result);
}
