namespace OrleansMl.Storage.Features.Syntax;

/// <summary>What a node's text and operands mean.</summary>
internal enum SqlNodeKind
{
    Column,
    String,
    Number,

    /// <summary><c>null</c>, <c>true</c> or <c>false</c>.</summary>
    Keyword,

    /// <summary>An operator in lower case, such as <c>-</c>, <c>between</c> or <c>is true</c>.</summary>
    Operator,

    /// <summary>A function name in lower case.</summary>
    Function,

    /// <summary>The text is the type name; further operands are its precision and scale.</summary>
    Cast,
    TryCast,

    /// <summary>The text is the unit; the operand is the amount.</summary>
    Interval,

    /// <summary>Pairs of condition and result, then the ELSE result.</summary>
    SearchedCase,

    /// <summary>The subject, pairs of value and result, then the ELSE result.</summary>
    SimpleCase,
}
