namespace OrleansMl.Updates.Tokenizers;

/// <summary>A token and the range of the text that it came from.</summary>
/// <param name="Id">The token's index in the vocabulary.</param>
/// <param name="Start">The index of its first UTF-16 character in the original text.</param>
/// <param name="End">The index after its last character. Tokens for the bytes of one character have the same range.</param>
/// <param name="IsSpecial">Whether the tokenizer added the token around the text, like <c>[CLS]</c>. Its range is then empty.</param>
public readonly record struct TextToken(int Id, int Start, int End, bool IsSpecial = false);
