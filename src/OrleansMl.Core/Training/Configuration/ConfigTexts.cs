namespace OrleansMl.Core.Training.Configuration;

/// <summary>String formats shared by several keys.</summary>
internal static class ConfigTexts
{
    public const string Column = "a column name of 1 to 200 characters";
    public const int ColumnLength = 200;

    public const string Encoder =
        "a model name, optionally with a version or alias: minilm, minilm@2 or minilm@champion";
    public const int EncoderLength = 201;
    public const string EncoderPattern = "^[a-z0-9][a-z0-9._-]{0,99}(@[a-z0-9][a-z0-9._-]{0,99})?$";
}
